package io.quorate.gateway.internal.http;

import io.netty.channel.Channel;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import java.util.function.BooleanSupplier;

/**
 * Sizes the reads of one socket by its recent traffic, and keeps them small under back-pressure.
 */
@SuppressWarnings("deprecation") // Netty's interface returns the deprecated supertype of handles.
final class ReadSizes extends DefaultMaxMessagesRecvByteBufAllocator {
  private static final int READS_PER_TURN = 16;
  private static final int BYTES_MIN = 1 << 10;
  private static final int BYTES_MAX = 64 << 10;
  private static final int BYTES_UNDER_PRESSURE = 8 << 10;

  private final BufferBudget budget;
  private final BooleanSupplier skipsRead;

  private ReadSizes(BufferBudget budget, BooleanSupplier skipsRead) {
    super(READS_PER_TURN);

    this.budget = budget;
    this.skipsRead = skipsRead;
  }

  /** Takes effect only before the channel's first read. */
  static void install(Channel channel, BufferBudget budget, BooleanSupplier skipsRead) {
    channel.config().setRecvByteBufAllocator(new ReadSizes(budget, skipsRead));
  }

  @Override
  public RecvByteBufAllocator.Handle newHandle() {
    return new Sizing();
  }

  private final class Sizing extends DefaultMaxMessagesRecvByteBufAllocator.MaxMessageHandle {
    private int bytes = 2 * BYTES_MIN;

    @Override
    public int guess() {
      if (skipsRead.getAsBoolean()) {
        return 0;
      }
      return bytes > BYTES_UNDER_PRESSURE && budget.exceeds(BufferBudget.Level.BACK_PRESSURE)
          ? BYTES_UNDER_PRESSURE
          : bytes;
    }

    @Override
    public void lastBytesRead(int read) {
      int attempted = attemptedBytesRead();
      // The transport reports an empty read as the end of the stream.
      super.lastBytesRead(attempted == 0 ? 0 : read);
      if (read > 0) {
        bytes =
            Math.clamp(
                (read == attempted ? 8L : 4L) * Integer.highestOneBit(read), BYTES_MIN, BYTES_MAX);
      }
    }
  }
}
