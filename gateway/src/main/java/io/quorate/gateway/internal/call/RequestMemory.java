package io.quorate.gateway.internal.call;

import io.quorate.gateway.internal.http.OutOfBuffers;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the total memory held by large requests. Thread-safe.
 *
 * <p>Transcoding needs several times the size of a request, while the limit may be as low as one
 * message. If only one large request is in flight, it may therefore exceed the limit, up to a
 * quarter of the heap.
 *
 * <p>Beyond its first 64 KiB a request counts against the limit until the call ends, or in a stream
 * until the message is sent. Its body, one copy of it and its wire form all count. The wire form is
 * usually smaller than the JSON, but can take 7.5 bytes per byte. A 4 MiB {@code Struct} thus takes
 * at most 30 MiB, which fits the default limit of a 256 MiB heap. Temporary arrays for {@code
 * bytes} values and the conversion of responses are not counted, because each event loop converts
 * one message at a time.
 */
public final class RequestMemory {
  /** The first bytes of each call, which count as transport buffers instead. */
  private static final int FREE_BYTES = 64 << 10;

  private static final long SOLE_REQUEST_BYTES_MAX = Runtime.getRuntime().maxMemory() / 4;

  private final long limitBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  /** Creates a budget of {@code limitBytes} that all requests share. */
  public RequestMemory(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** The memory charged to one call. Not thread-safe. */
  final class Share {
    private long bytes;

    /**
     * Charges more bytes, and throws if the limit is exceeded. The caller must release them even
     * then.
     */
    void add(int more) {
      long before = counted();
      bytes += more;
      long used = counted() > before ? usedBytes.addAndGet(counted() - before) : 0;
      if (used > limitBytes && (used != counted() || used > SOLE_REQUEST_BYTES_MAX)) {
        throw new OutOfBuffers(
            "large requests in flight exceed the gateway's limit of %d bytes"
                .formatted(limitBytes));
      }
    }

    /** Releases any charge above {@code maxBytes}. */
    void shrinkTo(long maxBytes) {
      long before = counted();
      bytes = Math.min(bytes, maxBytes);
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
