package io.quorate.gateway.internal.balance;

import io.grpc.Attributes;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.quorate.gateway.internal.http.Sockets;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Observes one socket to a gRPC service: reports its limit of streams to its pool, and replaces it
 * if it falls silent. Confined to its event loop, except for the count of streams.
 *
 * <p>If nothing arrives after a write, an empty SETTINGS frame tests the connection. A server
 * acknowledges that however slow its methods are (RFC 9113 §6.5.3), whereas gRPC servers close a
 * connection after a few PINGs. A silent connection gets no new calls. Its open ones continue,
 * because the server may only be paused.
 *
 * <p>The frame is sent after 2 s, and after 6 s of silence new calls get a new connection. On
 * Linux, TCP ends the open calls, and quiet streams, once the host has acknowledged nothing for a
 * minute. If the new connection's handshake takes 20 s, or its TLS part 10 s, the calls that wait
 * for it fail unsent.
 */
// A write that fails closes the connection.
@SuppressWarnings("FutureReturnValueIgnored")
public final class ServiceConnection extends ChannelDuplexHandler {
  /** The attribute of an address that receives each connection to it, once that is ready. */
  static final Attributes.Key<Consumer<ServiceConnection>> OWNER =
      Attributes.Key.create("quorate-connection-owner");

  private static final Logger LOG = LoggerFactory.getLogger(ServiceConnection.class);
  private static final int PROBE_SECONDS = 2;
  private static final int SILENT_SECONDS = 6;

  /** The minimum in gRPC's specification of connection backoff. */
  private static final int HANDSHAKE_SECONDS = 20;

  final AtomicInteger streams = new AtomicInteger();
  private volatile int streamsMax;
  private @Nullable Http2ConnectionHandler http2;
  private boolean hasRead;
  private boolean isUnanswered;
  private boolean isTicking;

  /** Counted in ticks, so that a pause of this process is not taken for the server's. */
  private int silentSeconds;

  /** Creates the handler for the head of one socket's pipeline. */
  public ServiceConnection() {}

  int freeStreams() {
    return streamsMax - streams.get();
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    context
        .executor()
        .schedule(
            () -> {
              if (http2 == null) {
                context.close();
              }
            },
            HANDSHAKE_SECONDS,
            TimeUnit.SECONDS);
    context.fireChannelActive();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    hasRead = true;
    context.fireChannelRead(message);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    context.fireChannelReadComplete(); // This flushes acknowledgements, which get no response.
    if (hasRead) {
      hasRead = false;
      isUnanswered = false;
      silentSeconds = 0;
    }
    if (http2 != null) {
      streamsMax = http2.connection().local().maxActiveStreams();
      return;
    }
    GrpcHttp2ConnectionHandler found = context.pipeline().get(GrpcHttp2ConnectionHandler.class);
    if (found != null && found.decoder().prefaceReceived()) {
      http2 = found;
      streamsMax = found.connection().local().maxActiveStreams();
      Consumer<ServiceConnection> owner = found.getEagAttributes().get(OWNER);
      if (owner != null) {
        owner.accept(this);
      }
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    isUnanswered = true;
    if (!isTicking) {
      tickLater(context);
    }
    context.write(message, promise);
  }

  private void tickLater(ChannelHandlerContext context) {
    isTicking = true;
    context.executor().schedule(() -> tick(context), 1, TimeUnit.SECONDS);
  }

  private void tick(ChannelHandlerContext context) {
    Channel channel = context.channel();
    if (!isUnanswered || http2 == null || !channel.isActive()) {
      isTicking = false;
      return;
    }
    if (++silentSeconds == SILENT_SECONDS) {
      LOG.warn("gateway.connection.silent endpoint={}", channel.remoteAddress());
      Sockets.closeIfUnacknowledged(channel);
      channel.close(); // gRPC opens another connection, and closes this one after its last call.
      return;
    }
    if (silentSeconds == PROBE_SECONDS) {
      http2
          .encoder()
          .writeSettings(
              context.pipeline().context(http2), new Http2Settings(), context.newPromise());
      channel.flush();
    }
    tickLater(context);
  }
}
