package io.quorate.gateway.internal.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Selects HTTP/2 if a connection starts with its preface, and HTTP/1.1 otherwise. */
// The futures returned by close() are not needed.
@SuppressWarnings("FutureReturnValueIgnored")
final class ProtocolSelector extends ByteToMessageDecoder {
  private final ServerContext server;
  private @Nullable ScheduledFuture<?> timer;
  private boolean isDraining;
  private boolean hasRead;

  /** Whether a handshake has outlived one {@link Drain#CLOSE}. The next one closes it. */
  private boolean wasSpared;

  ProtocolSelector(ServerContext server) {
    this.server = server;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    closeAfter(context, server.limits().idle().toMillis());
  }

  private void closeAfter(ChannelHandlerContext context, long millis) {
    cancelTimer();
    if (!context.isRemoved()) {
      timer = context.executor().schedule(() -> context.close(), millis, TimeUnit.MILLISECONDS);
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) throws Exception {
    hasRead = true;
    super.channelReadComplete(context);
  }

  /** Cancels the idle timer, once the protocol is selected or the connection is closed. */
  @Override
  protected void handlerRemoved0(ChannelHandlerContext context) {
    cancelTimer();
  }

  private void cancelTimer() {
    if (timer != null) {
      timer.cancel(false);
    }
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    ByteBuf preface = Http2CodecUtil.connectionPrefaceBuf();
    int known = Math.min(in.readableBytes(), preface.readableBytes());
    boolean isHttp2 =
        ByteBufUtil.equals(in, in.readerIndex(), preface, preface.readerIndex(), known);
    if (isHttp2 && known < preface.readableBytes()) {
      return;
    }
    ChannelPipeline pipeline = context.pipeline();
    if (isHttp2) {
      pipeline.addLast(new Http2Handler.Builder(server).build());
    } else {
      pipeline.addLast(new RequestDecoder(server.limits().headerBytes()), new Http1Handler(server));
    }
    if (isDraining) {
      context.fireUserEventTriggered(Drain.ANNOUNCE);
    }
    pipeline.remove(this);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
    isDraining |= event == Drain.ANNOUNCE;
    if (event == Drain.CLOSE) {
      SslHandler tls = context.pipeline().get(SslHandler.class);
      if (tls != null && hasRead && !wasSpared) {
        wasSpared = true;
        // A client that has begun its handshake sends its request right after it.
        tls.handshakeFuture()
            .addListener(done -> closeAfter(context, HttpServer.IN_TRANSIT_MILLIS));
      } else {
        context.close();
      }
    }
    super.userEventTriggered(context, event);
  }

  /** A failed handshake or a reset connection is the client's problem, and is not logged. */
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    context.close();
  }
}
