package io.quorate.gateway.internal.http;

import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.concurrent.TimeUnit;

/**
 * The flow-control window for the body of one HTTP/2 request. A client can send one window per
 * round trip, so the window grows while the upstream takes the data quickly. It shrinks again under
 * back-pressure. Credit cannot be revoked, so the budget is charged when it is granted.
 */
final class ReceiveWindow {
  static final int INITIAL_BYTES = 64 << 10;
  static final int BYTES_MAX = 4 << 20;

  private static final int GROWTH = 4;

  /** A client that needs longer for half of its window is not limited by the window. */
  private static final long ROUND_TRIP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

  private final Http2LocalFlowController flow;
  private final Http2Stream stream;
  private final BufferBudget budget;
  private final BufferBudget.Share credit;
  private int bytes = INITIAL_BYTES;
  private int consumedBytes;
  private long sinceNanos;

  ReceiveWindow(Http2LocalFlowController flow, Http2Stream stream, BufferBudget budget, long now) {
    this.flow = flow;
    this.stream = stream;
    this.budget = budget;
    this.credit = budget.new Share();
    this.sinceNanos = now;
  }

  /** Returns bytes to the client's window, and whether a frame may have been written. */
  boolean consume(int count, long now) throws Http2Exception {
    consumedBytes += count;
    boolean isResized = consumedBytes >= bytes / 2 && resize(now);
    boolean isUpdated = flow.consumeBytes(stream, count);
    chargeCredit();
    return isResized || isUpdated;
  }

  private boolean resize(long now) throws Http2Exception {
    int before = bytes;
    int grown =
        Math.clamp(Math.min((long) GROWTH * bytes, budget.limitBytes() / 16), bytes, BYTES_MAX);
    if (budget.exceeds(BufferBudget.Level.BACK_PRESSURE)) {
      bytes = Math.max(INITIAL_BYTES, bytes / 2);
    } else if (now - sinceNanos < ROUND_TRIP_NANOS_MAX
        && budget.fits(grown - bytes, BufferBudget.Level.BACK_PRESSURE)) {
      bytes = grown;
    }
    consumedBytes = 0;
    sinceNanos = now;
    flow.incrementWindowSize(stream, bytes - before);
    return bytes != before;
  }

  /**
   * Charges the unused credit above the initial window. Received bytes are charged by their holder.
   */
  void chargeCredit() {
    credit.set(Math.max(0, flow.windowSize(stream) - INITIAL_BYTES));
  }

  /** Opens the window wide for a body that is discarded, and so needs no memory. */
  void discard(int unconsumed) throws Http2Exception {
    release();
    flow.incrementWindowSize(stream, BYTES_MAX / GROWTH);
    flow.consumeBytes(stream, unconsumed);
  }

  void release() {
    credit.set(0);
  }
}
