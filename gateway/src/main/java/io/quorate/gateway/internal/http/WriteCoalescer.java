package io.quorate.gateway.internal.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the small writes between two flushes into one buffer. A call is about ten of them, and the
 * socket's queue has a fixed cost for each buffer.
 *
 * <p>That buffer is allocated only at the flush, and is usually released right away. So all
 * connections of an event loop reuse the same pooled memory, which stays in the CPU cache.
 */
// The result of a write reaches its caller through the promise.
@SuppressWarnings("FutureReturnValueIgnored")
final class WriteCoalescer extends ChannelOutboundHandlerAdapter {
  /** Larger buffers pass without a copy. */
  static final int SMALL_BYTES = 1 << 10;

  private static final int BATCH_BYTES = 8 << 10;

  private static final Logger LOG = LoggerFactory.getLogger(WriteCoalescer.class);
  private static final LogThrottle FAILURES = new LogThrottle();

  private final List<ByteBuf> parts = new ArrayList<>();
  private final List<ChannelPromise> promises = new ArrayList<>();
  private int bytes;

  /** Writes that succeed or fail together. */
  private record Batch(List<ChannelPromise> promises) implements ChannelFutureListener {
    @Override
    public void operationComplete(ChannelFuture written) {
      Throwable failure = written.cause();
      for (ChannelPromise promise : promises) {
        if (failure == null) {
          promise.trySuccess();
        } else {
          promise.tryFailure(failure);
        }
      }
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (!(message instanceof ByteBuf data) || data.readableBytes() > SMALL_BYTES) {
      writeBatch(context, bytes);
      writeOrClose(context, message, promise);
      return;
    }
    parts.add(data);
    bytes += data.readableBytes();
    if (!promise.isVoid()) {
      promises.add(promise);
    }
    if (bytes > BATCH_BYTES - SMALL_BYTES) {
      writeBatch(context, bytes);
    }
  }

  private void writeBatch(ChannelHandlerContext context, int capacity) {
    if (parts.isEmpty()) {
      return;
    }
    ByteBuf batch = allocate(context, capacity);
    // Joined on the heap first, because each copy to direct memory has a fixed cost.
    byte[] joined = new byte[bytes];
    int end = 0;
    for (ByteBuf part : parts) {
      int length = part.readableBytes();
      part.getBytes(part.readerIndex(), joined, end, length).release();
      end += length;
    }
    batch.writeBytes(joined);
    ChannelPromise written =
        promises.size() == 1
            ? promises.getFirst()
            : context.newPromise().addListener(new Batch(new ArrayList<>(promises)));
    // Cleared first, because a write can notify listeners that write again.
    parts.clear();
    promises.clear();
    bytes = 0;
    writeOrClose(context, batch, written);
  }

  private static ByteBuf allocate(ChannelHandlerContext context, int capacity) {
    try {
      return context.alloc().directBuffer(capacity);
    } catch (OutOfMemoryError exhausted) {
      return Unpooled.buffer(capacity); // The socket tries again, and reports a failure.
    }
  }

  /**
   * If the socket cannot copy a buffer to direct memory, it fails only that write. The later ones
   * would then deliver a stream with a gap.
   */
  private static void writeOrClose(
      ChannelHandlerContext context, Object message, ChannelPromise promise) {
    ChannelPromise written = promise.unvoid();
    context.write(message, written);
    if (written.cause() instanceof OutOfMemoryError exhausted) {
      context.close();
      long count = FAILURES.count();
      if (count > 0) {
        LOG.error("gateway.memory.exhausted count={} cause={}", count, exhausted.toString());
      }
    }
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    // A batch that queues up behind others stays allocated, so it gets only the size that it needs.
    Channel channel = context.channel();
    boolean hasBacklog =
        channel.bytesBeforeUnwritable() < channel.config().getWriteBufferHighWaterMark();
    writeBatch(context, hasBacklog ? bytes : BATCH_BYTES);
    context.flush();
  }

  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    try {
      writeBatch(context, bytes);
    } finally {
      context.close(promise); // Even if the heap is exhausted.
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    writeBatch(context, bytes);
  }
}
