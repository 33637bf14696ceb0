package io.quorate.gateway.internal.http;

import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.util.NetUtil;
import io.netty.util.UncheckedBooleanSupplier;

/**
 * Decides how many connections a listener accepts in each turn of its event loop. Netty with epoll
 * accepts one, so new clients of a busy gateway would wait for seconds.
 *
 * <p>A plain listener accepts its whole backlog. A TLS listener accepts a few, because handshakes
 * occupy the event loops, and their timeouts begin at the accept.
 */
@SuppressWarnings("deprecation") // Netty declares the methods in the deprecated Handle.
final class AcceptBatches extends DefaultMaxMessagesRecvByteBufAllocator {
  private static final int HANDSHAKES_PER_TURN = 16;
  private static final int WHOLE_BACKLOG = Math.clamp(NetUtil.SOMAXCONN + 1L, 1, Integer.MAX_VALUE);

  private volatile int perTurn;

  AcceptBatches(boolean isEncrypted) {
    perTurn = isEncrypted ? HANDSHAKES_PER_TURN : WHOLE_BACKLOG;
  }

  /** Accepts the whole backlog from now on. Thread-safe. */
  void acceptAll() {
    perTurn = WHOLE_BACKLOG;
  }

  @Override
  public ExtendedHandle newHandle() {
    return new MaxMessageHandle() {
      private int accepted;

      @Override
      public void readComplete() {
        accepted = 0;
      }

      @Override
      public boolean continueReading(UncheckedBooleanSupplier hasMoreData) {
        return ++accepted < perTurn;
      }

      @Override
      public int guess() {
        return 0;
      }
    };
  }
}
