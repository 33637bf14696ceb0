package io.quorate.gateway.internal.http;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.HttpConversionUtil;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A connection of HTTP/1.1: one {@link Exchange} after the other. */
// A write that fails closes the connection, which ends its requests.
@SuppressWarnings("FutureReturnValueIgnored")
final class Http1Handler extends ChannelInboundHandlerAdapter {
  /** How long the rest of a request is read whose response does not depend on it. */
  private static final int DISCARD_SECONDS = 2;

  /** A large body is written in parts: each one that leaves shows that the client reads. */
  private static final int PART_BYTES = 64 << 10;

  private final Duration idle;

  private final Exchange.Handler handler;
  private @Nullable ChannelHandlerContext context;
  private @Nullable TurnFlush flush;
  private @Nullable RequestExchange current;

  /** Parts that were decoded before anybody wanted them: the decoder does not stop by itself. */
  private final Queue<Object> waiting = new ArrayDeque<>();

  private final IdleTracker head = new IdleTracker();
  private final IdleTracker body = new IdleTracker();
  private final IdleTracker unread = new IdleTracker();
  private boolean isDraining;
  private boolean isWanted;
  private boolean isDelivering;

  Http1Handler(Duration idle, Exchange.Handler handler) {
    this.idle = idle;
    this.handler = handler;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    this.context = context;
    flush = new TurnFlush(context.executor(), context::flush);
    IdleTracker.watch(context.channel(), idle, this::tick);
    want();
  }

  private void tick() {
    RequestExchange open = current;
    if (head.tick(open == null) || unread.tick(open != null && open.unsent > 0)) {
      context().close();
    } else if (open != null && body.tick(!open.isRequestComplete && open.unconsumed == 0)) {
      open.listener().onStall();
    }
  }

  /** Asks for the next part: the head of a request, or a piece of its body. */
  private void want() {
    isWanted = true;
    deliver();
  }

  private void deliver() {
    if (isDelivering) {
      return;
    }
    isDelivering = true;
    while (isWanted && !waiting.isEmpty()) {
      isWanted = false;
      take(waiting.remove());
    }
    isDelivering = false;
    // Reading on while a call is made shows when its client goes.
    context().channel().config().setAutoRead(waiting.isEmpty());
  }

  private ChannelHandlerContext context() {
    return requireNonNull(context, "context");
  }

  private void flushSoon() {
    requireNonNull(flush, "flush").due();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    waiting.add(message);
    deliver();
  }

  private void take(Object message) {
    try {
      if (message instanceof HttpRequest request) {
        begin(request);
      }
      if (message instanceof HttpContent content && current != null) {
        current.received(content);
      }
    } finally {
      ReferenceCountUtil.release(message);
    }
  }

  private void begin(HttpRequest request) {
    head.progress();
    body.progress();
    Throwable problem = request.decoderResult().cause();
    if (problem != null) {
      refuse(
          problem instanceof TooLongHttpLineException
              ? HttpResponseStatus.REQUEST_URI_TOO_LONG
              : problem instanceof TooLongHttpHeaderException
                  ? HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE
                  : HttpResponseStatus.BAD_REQUEST);
      return;
    }
    Http2Headers headers = new DefaultHttp2Headers(false);
    HttpConversionUtil.toHttp2Headers(request.headers(), headers);
    headers.method(request.method().asciiName());
    headers.path(path(request.uri()));
    List<String> hosts = request.headers().getAll(HttpHeaderNames.HOST);
    if (hosts.size() > 1 || (hosts.isEmpty() && !isOld(request))) {
      refuse(HttpResponseStatus.BAD_REQUEST); // RFC 9112 §3.2.
      return;
    }
    hosts.forEach(headers::authority);
    headers.remove(HttpHeaderNames.HOST);
    RequestExchange exchange = new RequestExchange(request, headers);
    current = exchange;
    exchange.listener = handler.handle(exchange);
    if (HttpUtil.is100ContinueExpected(request) && !exchange.isResponseComplete) {
      context()
          .writeAndFlush(
              new DefaultFullHttpResponse(
                  HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER));
    }
    want();
  }

  private static boolean isOld(HttpRequest request) {
    return request.protocolVersion().equals(HttpVersion.HTTP_1_0);
  }

  /** Without the scheme and host that a client sends to a proxy. */
  private static String path(String uri) {
    int scheme = uri.startsWith("/") ? -1 : uri.indexOf("://");
    if (scheme < 0) {
      return uri;
    }
    int slash = uri.indexOf('/', scheme + 3);
    return slash < 0 ? "/" : uri.substring(slash);
  }

  private void refuse(HttpResponseStatus status) {
    HttpResponse response =
        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.EMPTY_BUFFER);
    response.headers().set(HttpHeaderNames.CONTENT_LENGTH, 0);
    response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    context().writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (current != null && context.channel().isWritable()) {
      current.listener().onWritable();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    isDraining |= event instanceof Drain;
    if (event == Drain.CLOSE && current == null) {
      context.close();
    } else if (event == Drain.CLOSE && current != null) {
      current.isKeptAlive = false;
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {

    waiting.forEach(ReferenceCountUtil::release);
    waiting.clear();
    RequestExchange open = current;
    current = null;
    if (open != null && !open.isResponseComplete) {
      open.isResponseComplete = true;
      open.listener().onCancel();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    context.close();
  }

  private final class RequestExchange implements Exchange {
    private final Http2Headers request;
    private final boolean isOldVersion;
    private final boolean hasBody;
    private boolean isKeptAlive;
    private @Nullable Listener listener;
    private int unconsumed;

    /** Writes that have not left yet. */
    private int unsent;

    private boolean isRequestComplete;
    private boolean isResponseComplete;

    /** Whether the whole response has left; the next request is read after that. */
    private boolean isResponseSent;

    RequestExchange(HttpRequest request, Http2Headers headers) {
      this.request = headers;
      this.isOldVersion = isOld(request);
      this.hasBody =
          HttpUtil.isTransferEncodingChunked(request) || HttpUtil.getContentLength(request, 0L) > 0;
      this.isKeptAlive = HttpUtil.isKeepAlive(request) && !isOldVersion;
    }

    Listener listener() {
      return requireNonNull(listener, "listener");
    }

    void received(HttpContent content) {
      if (content.decoderResult().isFailure()) {
        context().close();
        return;
      }
      int bytes = content.content().readableBytes();
      body.received(bytes);
      isRequestComplete = content instanceof LastHttpContent;
      if (isResponseComplete || bytes == 0) {
        readOn();
      } else {
        unconsumed += bytes;
        listener().onData(content.content());
      }
      if (isRequestComplete && !isResponseComplete) {
        listener().onEnd();
      } else if (isRequestComplete && isResponseSent) {
        next();
      }
    }

    private void readOn() {
      if (!isRequestComplete) {
        want();
      }
    }

    @Override
    public Http2Headers request() {
      return request;
    }

    @Override
    public InetSocketAddress client() {
      return (InetSocketAddress) context().channel().remoteAddress();
    }

    @Override
    public Optional<X509Certificate> certificate() {
      return ClientCertificate.of(context().channel());
    }

    @Override
    public boolean isEncrypted() {
      return context().channel().pipeline().get(SslHandler.class) != null;
    }

    @Override
    public EventLoop eventLoop() {
      return context().channel().eventLoop();
    }

    @Override
    public void consumed(int bytes) {
      if (bytes > 0) {
        unconsumed -= bytes;
        if (unconsumed == 0) {
          readOn();
        }
      }
    }

    @Override
    public void headers(Http2Headers headers, boolean isEnd) {
      if (isResponseComplete) {
        return;
      }
      HttpResponse response =
          new DefaultHttpResponse(
              HttpVersion.HTTP_1_1,
              HttpResponseStatus.valueOf(Integer.parseInt(headers.status().toString())));
      for (Map.Entry<CharSequence, CharSequence> header : headers) {
        if (header.getKey().charAt(0) != ':') {
          response.headers().add(header.getKey(), header.getValue());
        }
      }
      // What the client has not sent yet would have to be read before its next request.
      isKeptAlive &= !isDraining && (isRequestComplete || !hasBody);
      if (isEnd) {
        response.headers().set(HttpHeaderNames.CONTENT_LENGTH, 0);
      } else if (!response.headers().contains(HttpHeaderNames.CONTENT_LENGTH) && !isOldVersion) {
        HttpUtil.setTransferEncodingChunked(response, true);
      }
      if (!isKeptAlive) {
        response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
      }
      context().write(response);
      if (isEnd) {
        end(Unpooled.EMPTY_BUFFER);
      } else {
        flushSoon();
      }
    }

    @Override
    public void data(ByteBuf data, boolean isEnd) {
      if (isResponseComplete) {
        data.release();
      } else if (isEnd) {
        end(data);
      } else {
        write(new DefaultHttpContent(lastPart(data)));
        flushSoon();
      }
    }

    /** Writes all other parts. */
    private ByteBuf lastPart(ByteBuf data) {
      while (data.readableBytes() > PART_BYTES) {
        write(new DefaultHttpContent(data.readRetainedSlice(PART_BYTES)));
      }
      return data;
    }

    private ChannelFuture write(HttpContent content) {
      unsent++;
      return context()
          .write(content)
          .addListener(
              written -> {
                unsent--;
                unread.progress();
              });
    }

    @Override
    public boolean hasTrailers() {
      return false;
    }

    @Override
    public void trailers(Http2Headers trailers) {
      if (!isResponseComplete) {
        end(Unpooled.EMPTY_BUFFER);
      }
    }

    private void end(ByteBuf data) {
      isResponseComplete = true;
      write(new DefaultLastHttpContent(lastPart(data)))
          .addListener(
              written -> {
                isResponseSent = written.isSuccess();
                if (isRequestComplete && isResponseSent) {
                  next();
                }
              });
      flushSoon();
      if (isRequestComplete) {
        return;
      }
      // A connection that is closed while the client sends can take the response with it.
      readOn();
      if (hasBody) {
        context().executor().schedule(() -> context().close(), DISCARD_SECONDS, TimeUnit.SECONDS);
      }
    }

    private void next() {
      if (isKeptAlive) {
        current = null;
        want();
      } else {
        context().writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
      }
    }

    @Override
    public void reset() {
      isResponseComplete = true;
      context().close();
    }

    @Override
    public boolean isWritable() {
      return context().channel().isWritable();
    }
  }
}
