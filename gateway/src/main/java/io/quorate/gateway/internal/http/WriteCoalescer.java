package io.quorate.gateway.internal.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Copies the small writes between two flushes into one buffer. A call is about ten of them, and the
 * socket's queue has a fixed cost for each buffer.
 */
// The result of a write reaches its caller through the promise.
@SuppressWarnings("FutureReturnValueIgnored")
final class WriteCoalescer extends ChannelOutboundHandlerAdapter {
  /** Larger buffers pass without a copy. */
  static final int SMALL_BYTES = 1 << 10;

  private static final int BATCH_BYTES = 8 << 10;

  private @Nullable Batch batch;

  /** Writes that succeed or fail together. */
  private record Batch(ByteBuf bytes, List<ChannelPromise> promises)
      implements ChannelFutureListener {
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
      pass(context);
      context.write(message, promise);
      return;
    }
    if (batch == null) {
      batch = new Batch(context.alloc().directBuffer(BATCH_BYTES), new ArrayList<>());
    }
    batch.bytes.writeBytes(data, data.readerIndex(), data.readableBytes());
    batch.promises.add(promise);
    data.release();
    if (batch.bytes.writableBytes() < SMALL_BYTES) {
      pass(context);
    }
  }

  private void pass(ChannelHandlerContext context) {
    Batch complete = batch;
    if (complete != null) {
      batch = null;
      context.write(complete.bytes, context.newPromise().addListener(complete));
    }
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    pass(context);
    context.flush();
  }

  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    pass(context);
    context.close(promise);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    pass(context);
  }
}
