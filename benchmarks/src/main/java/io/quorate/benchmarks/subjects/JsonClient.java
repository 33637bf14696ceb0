package io.quorate.benchmarks.subjects;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.netty.handler.flush.FlushConsolidationHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP client that posts JSON. It uses Netty, like the gRPC client, for a fair comparison: a
 * slower client batches fewer requests per packet, which raises the gateway's cost per request.
 */
final class JsonClient implements AutoCloseable {
  private static final int RESPONSE_BYTES_MAX = 8 << 20;

  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final InetSocketAddress address;
  private final boolean isHttp2;

  /** The idle connections for HTTP/1.1, or the single shared connection for HTTP/2. */
  private final Deque<Channel> connections = new ConcurrentLinkedDeque<>();

  JsonClient(InetSocketAddress address, boolean isHttp2) {
    this.address = address;
    this.isHttp2 = isHttp2;
  }

  /** Sends a POST request and returns the response body. */
  String post(String path, String json) throws IOException, InterruptedException {
    return post(path, json, null);
  }

  /** Does the same with a bearer token. */
  String post(String path, String json, @Nullable String token)
      throws IOException, InterruptedException {
    FullHttpRequest request =
        new DefaultFullHttpRequest(
            HttpVersion.HTTP_1_1,
            HttpMethod.POST,
            path,
            Unpooled.wrappedBuffer(json.getBytes(UTF_8)));
    request
        .headers()
        .set(HttpHeaderNames.HOST, "localhost")
        .set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON)
        .setInt(HttpHeaderNames.CONTENT_LENGTH, request.content().readableBytes());
    if (token != null) {
      request.headers().set(HttpHeaderNames.AUTHORIZATION, "Bearer " + token);
    }
    Channel pooled = isHttp2 ? connections.peek() : connections.poll();
    Channel connection = pooled != null && pooled.isActive() ? pooled : connect();
    ResponseHandler handler = new ResponseHandler();
    loop.execute(() -> send(connection, request, handler));
    try {
      String body = handler.body.get();
      if (!isHttp2 || !connection.equals(pooled)) {
        connections.push(connection);
      }
      return body;
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    }
  }

  private void send(Channel connection, FullHttpRequest request, ResponseHandler handler) {
    Channel channel =
        isHttp2 ? new Http2StreamChannelBootstrap(connection).open().getNow() : connection;
    if (channel == null) {
      handler.body.completeExceptionally(new IOException("connection closed"));
      return;
    }
    if (isHttp2) {
      channel
          .pipeline()
          .addLast(
              new Http2StreamFrameToHttpObjectCodec(false),
              new HttpObjectAggregator(RESPONSE_BYTES_MAX));
    }
    channel.pipeline().addLast(handler);
    channel.writeAndFlush(request).addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
  }

  private Channel connect() throws InterruptedException {
    return new Bootstrap()
        .group(loop)
        .channel(NioSocketChannel.class)
        .handler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel channel) {
                if (isHttp2) {
                  // Batch the flushes of queued requests, as gRPC does.
                  channel
                      .pipeline()
                      .addLast(
                          new FlushConsolidationHandler(
                              FlushConsolidationHandler.DEFAULT_EXPLICIT_FLUSH_AFTER_FLUSHES, true),
                          Http2FrameCodecBuilder.forClient().build(),
                          new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()));
                } else {
                  channel
                      .pipeline()
                      .addLast(new HttpClientCodec(), new HttpObjectAggregator(RESPONSE_BYTES_MAX));
                }
              }
            })
        .connect(address)
        .sync()
        .channel();
  }

  private static final class ResponseHandler extends SimpleChannelInboundHandler<FullHttpResponse> {
    final CompletableFuture<String> body = new CompletableFuture<>();

    ResponseHandler() {
      super(FullHttpResponse.class);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
      context.pipeline().remove(this);
      String text = response.content().toString(UTF_8);
      if (response.status().equals(HttpResponseStatus.OK)) {
        body.complete(text);
      } else {
        body.completeExceptionally(
            new IOException("%s: %s (expected: 200)".formatted(response.status(), text)));
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      body.completeExceptionally(new IOException("closed without a response"));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      body.completeExceptionally(cause);
    }
  }

  @Override
  public void close() {
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }
}
