package io.quorate.gateway.internal.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.Http2Headers;
import org.jspecify.annotations.Nullable;

/** One request of an HTTP/1.1 connection, or its tunnel after a 101 response. */
// A write that fails closes the connection, which ends its requests.
@SuppressWarnings("FutureReturnValueIgnored")
final class Http1Exchange extends Exchange {
  /** A large body is written in parts, so that each completed write shows the client's progress. */
  private static final int PART_BYTES = 64 << 10;

  private final Http1Handler owner;
  private final ChannelHandlerContext context;
  private final HttpDate date;
  private final IdleTracker body = new IdleTracker();
  private final IdleTracker unread = new IdleTracker();
  private @Nullable Linger linger;

  private final boolean isHttp10;

  // A response advances from hasResponseBegun (its final headers are written) to isResponseComplete
  // (no more writes are accepted) to isResponseSent. A reset or a closed connection completes it at
  // any point. isChunked and isTunnel are decided with the headers. isKeptAlive can only turn
  // false, and is false for a tunnel; the other flags can only turn true.

  private boolean isKeptAlive;
  private boolean hasResponseBegun;
  private boolean isChunked;
  private boolean isTunnel;

  private boolean isResponseComplete;

  /**
   * Whether the whole response has been written to the socket. The next request is read after that.
   */
  private boolean isResponseSent;

  Http1Exchange(
      Http1Handler owner,
      ChannelHandlerContext context,
      ServerContext server,
      HttpRequest request) {
    super(
        context.channel(),
        server.buffers(),
        RequestDecoder.headers(request),
        RequestDecoder.isHttp10(request) ? "1.0" : "1.1",
        RequestDecoder.hasBody(request));
    this.isHttp10 = RequestDecoder.isHttp10(request);
    this.owner = owner;
    this.context = context;
    this.date = server.date();
    this.violation = RequestDecoder.violation(request);
    this.isKeptAlive = HttpUtil.isKeepAlive(request) && !isHttp10 && violation == null;
  }

  boolean isTunnel() {
    return isTunnel;
  }

  @Override
  public void closeAfterResponse() {
    isKeptAlive = false;
  }

  void tick() {
    if (unread.tick(!unsent.isEmpty())) {
      context.close();
    } else if (body.tick(isWaitingForBody())) {
      listener.onStall();
    }
  }

  void onRead() {
    if (linger != null) {
      linger.progress();
    }
  }

  void onClosed() {
    stopLingering();
    if (!isResponseComplete) {
      isResponseComplete = true;
      cancelHandler();
    }
  }

  void received(HttpContent content) {
    if (content.decoderResult().isFailure()) {
      rejectBody();
      return;
    }
    int bytes = content.content().readableBytes();
    body.received(bytes);
    boolean isLast = content instanceof LastHttpContent;
    if (isLast) {
      completeRequest();
    }
    if (isResponseComplete || bytes == 0) {
      resumeReading();
    } else {
      deliver(content.content());
    }
    if (isLast && !isResponseComplete) {
      listener.onEnd();
    } else if (isLast && isResponseSent) {
      next();
    }
  }

  private void rejectBody() {
    violation = Violation.MALFORMED_BODY;
    if (!hasResponseBegun && context.channel().isActive()) {
      listener.onCancel();
      listener = Listener.ANSWERED;
      Violation.MALFORMED_BODY.sendTo(this);
    } else if (!isResponseComplete) {
      context.close();
    }
  }

  void tunnelled(ByteBuf data) {
    try {
      if (!isResponseComplete) {
        deliver(data);
        context.channel().config().setAutoRead(unconsumed == 0);
      }
    } finally {
      data.release();
    }
  }

  private void resumeReading() {
    if (isTunnel) {
      context.channel().config().setAutoRead(true);
    } else if (!isRequestComplete) {
      owner.readNext();
    }
  }

  @Override
  void acceptMore(int bytes) {
    if (unconsumed == 0) {
      resumeReading();
    }
  }

  @Override
  public void interim(Http2Headers headers) {
    if (!hasResponseBegun && !isResponseComplete && !isHttp10) {
      owner.writeHead(headers);
    }
  }

  private void beginTunnel(Http2Headers headers) {
    if (!request().contains(HttpHeaderNames.UPGRADE) || owner.hasWaitingInput()) {
      // RFC 6455 §4.1: a client must wait for the response before it sends anything else.
      context.close();
      return;
    }
    isTunnel = true;
    isKeptAlive = false;
    headers.set(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET);
    owner.writeHead(headers.set(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE));
    context.pipeline().remove(RequestDecoder.class);
  }

  /** Writes all but the last part of the data, and returns that part. */
  private ByteBuf lastPart(ByteBuf data) {
    while (data.readableBytes() > PART_BYTES) {
      write(data.readRetainedSlice(PART_BYTES), false);
    }
    return data;
  }

  private void write(ByteBuf data, boolean isEnd) {
    int bytes = data.readableBytes();
    unsent.add(bytes);
    Http1Writer.writeBody(context, data, isChunked, isEnd)
        .addListener(written -> {
          unsent.remove(bytes);
          unread.progress();
          if (isEnd && written.isSuccess()) {
            responseSent();
          } else if (isWritable()) {
            listener.onWritable();
          }
        });
  }

  private void end(ByteBuf data) {
    isResponseComplete = true;
    unsent.unreserve();
    write(lastPart(data), true);
    owner.flushSoon();
    if (!isRequestComplete) {
      resumeReading();
    }
  }

  /**
   * An orderly close ends an HTTP/1.0 body without a length. Until that body is complete, the
   * kernel therefore closes with a TCP reset, even if the process is killed. Afterwards it must
   * not, because a reset discards what a slow client has not read yet.
   */
  private void resetOnClose(boolean isIncomplete) {
    if (context.channel().isActive()) {
      context.channel().config().setOption(ChannelOption.SO_LINGER, isIncomplete ? 0 : -1);
    }
  }

  private void responseSent() {
    isResponseSent = true;
    if (isHttp10) {
      resetOnClose(false);
    }
    if (isRequestComplete) {
      next();
      return;
    }
    linger = new Linger(eventLoop(), () -> context.close());
    if (!isValid() && !isEncrypted() && context.channel() instanceof DuplexChannel socket) {
      socket.shutdownOutput();
    }
  }

  private void stopLingering() {
    if (linger != null) {
      linger.cancel();
    }
  }

  private void next() {
    stopLingering();
    if (isKeptAlive) {
      owner.nextRequest();
    } else {
      context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }
  }

  @Override
  public boolean isWritable() {
    return !isResponseComplete && unsent.hasRoom() && context.channel().isWritable();
  }

  @Override
  Response writer() {
    return new Writer();
  }

  private final class Writer implements Response {
    @Override
    public void headers(Http2Headers headers, boolean isEnd) {
      if (isResponseComplete) {
        return;
      }
      hasResponseBegun = true;
      date.addTo(headers);
      if (Head.status(headers) == HttpResponseStatus.SWITCHING_PROTOCOLS.code()) {
        beginTunnel(headers);
        return;
      }
      boolean isBodiless = Head.forbidsBody(headers) || method().equals("HEAD");
      if (isEnd && !isBodiless) {
        headers.set(HttpHeaderNames.CONTENT_LENGTH, "0");
      } else if (!isBodiless && !headers.contains(HttpHeaderNames.CONTENT_LENGTH)) {
        if (isHttp10) {
          resetOnClose(true);
        } else {
          isChunked = true;
          headers.set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
        }
      }
      // A connection with an unfinished request body cannot be reused without reading the rest.
      isKeptAlive &= !owner.isDraining() && (isRequestComplete || !hasBody());
      if (!isKeptAlive) {
        headers.set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
      }
      owner.writeHead(headers);
      if (isEnd || isBodiless) {
        end(Unpooled.EMPTY_BUFFER);
      }
      if (isBodiless && !isEnd) {
        eventLoop().execute(Http1Exchange.this::cancelUnlessDone);
      }
    }

    @Override
    public void data(ByteBuf data, boolean isEnd) {
      if (isResponseComplete) {
        data.release();
      } else if (isEnd) {
        end(data);
      } else {
        write(lastPart(data), false);
        owner.flushSoon();
      }
    }

    @Override
    public void trailers(Http2Headers trailers) {
      data(Unpooled.EMPTY_BUFFER, true);
    }

    @Override
    public void reset() {
      if (isResponseComplete) {
        return;
      }
      isResponseComplete = true;
      unsent.unreserve();
      if (isHttp10) {
        resetOnClose(true);
      }
      context.flush().close();
    }
  }
}
