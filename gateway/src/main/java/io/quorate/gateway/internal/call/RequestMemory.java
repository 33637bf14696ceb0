package io.quorate.gateway.internal.call;

import io.grpc.Status;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Accounts for the memory that the large requests of all clients hold together. Thread-safe.
 *
 * <p>Transcoding takes several times the size of a request, while the limit may be as low as one
 * message. So the only large request may exceed the limit, up to a quarter of the heap.
 */
public final class RequestMemory {
  /** The first bytes of each call, which count as transport buffers instead. */
  private static final int FREE_BYTES = 64 << 10;

  private static final long ALONE_BYTES_MAX = Runtime.getRuntime().maxMemory() / 4;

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
      long used = counted() > before ? usedBytes.addAndGet(counted() - before) : 0;
      if (used > limitBytes && (used != counted() || used > ALONE_BYTES_MAX)) {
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

    long uncounted() {
      return Math.min(bytes, FREE_BYTES);
    }

    boolean isCounted() {
      return counted() > 0;
    }

    private long counted() {
      return Math.max(0, bytes - FREE_BYTES);
    }
  }
}
