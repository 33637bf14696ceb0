package io.quorate.gateway.internal.call;

import io.grpc.Status;
import java.util.concurrent.atomic.AtomicLong;

/** The bytes that the large request messages of all clients may hold together. Any thread. */
public final class RequestMemory {
  /** What each call has without asking: flow control lets as much wait anyway. */
  private static final int FREE_BYTES = 64 << 10;

  private final long limitBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  /** Nothing is used yet. */
  public RequestMemory(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** What one call holds. One thread. */
  final class Share {
    private long bytes;

    /** Takes more; if that is refused, the call has to give it back all the same. */
    void add(int more) {
      long before = counted();
      bytes += more;
      if (counted() > before && usedBytes.addAndGet(counted() - before) > limitBytes) {
        throw Status.UNAVAILABLE
            .withDescription(
                "large requests hold more than %d bytes (expected: another attempt later)"
                    .formatted(limitBytes))
            .asRuntimeException();
      }
    }

    /** Gives back all but so many bytes. */
    void keep(long most) {
      long before = counted();
      bytes = Math.min(bytes, most);
      if (counted() < before) {
        usedBytes.addAndGet(counted() - before);
      }
    }

    boolean isCounted() {
      return counted() > 0;
    }

    private long counted() {
      return Math.max(0, bytes - FREE_BYTES);
    }
  }
}
