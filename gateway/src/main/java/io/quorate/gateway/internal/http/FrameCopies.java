package io.quorate.gateway.internal.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;

/**
 * Copies a gRPC service's DATA frames into buffers of their own size, under back-pressure and after
 * the first subscription. A busy service interleaves its responses, so each frame that gRPC holds
 * would keep a larger read buffer allocated, even after the other calls in that buffer have ended
 * and returned their charge.
 *
 * <p>From the first subscription until a restart, this applies to the response data of all gRPC
 * services. It costs a download about 5 % more CPU time.
 */
final class FrameCopies extends Http2FrameListenerDecorator {
  private final BufferBudget budget;

  private FrameCopies(Http2FrameListener listener, BufferBudget budget) {
    super(listener);
    this.budget = budget;
  }

  /** Returns a handler that installs this listener once gRPC has set up the connection. */
  static ChannelInboundHandlerAdapter installer(BufferBudget budget) {
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void channelReadComplete(ChannelHandlerContext context) {
        Http2ConnectionHandler http2 = context.pipeline().get(Http2ConnectionHandler.class);
        if (http2 != null) {
          http2.decoder().frameListener(new FrameCopies(http2.decoder().frameListener(), budget));
          context.pipeline().remove(this);
        }
        context.fireChannelReadComplete();
      }
    };
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext context, int stream, ByteBuf data, int padding, boolean isEnd)
      throws Http2Exception {
    if (!budget.needsFrameCopies()) {
      return super.onDataRead(context, stream, data, padding, isEnd);
    }
    int bytes = data.readableBytes();
    ByteBuf copy = context.alloc().buffer(bytes).writeBytes(data, data.readerIndex(), bytes);
    try {
      return super.onDataRead(context, stream, copy, padding, isEnd);
    } finally {
      copy.release();
    }
  }
}
