package io.quorate.gateway.internal.http;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** An HTTP/1.1 connection: one {@link Exchange} at a time, or a tunnel after a 101 response. */
// A write that fails closes the connection, which ends its requests.
@SuppressWarnings("FutureReturnValueIgnored")
final class Http1Handler extends ChannelInboundHandlerAdapter {
  /** The memory of a decoded part besides its content. */
  private static final int PART_OVERHEAD_BYTES = 512;

  /** Enough for the head of a transcoded response. */
  private static final int HEAD_BYTES = 128;

  private final ServerContext server;
  private @Nullable ChannelHandlerContext context;
  private @Nullable TurnFlush flush;
  private @Nullable Http1Exchange current;

  /** Parts that were decoded before they were needed: the decoder cannot be paused. */
  private final Queue<Object> waiting = new ArrayDeque<>();

  private final IdleTracker head = new IdleTracker();
  private final BufferBudget.Share waitingBytes;
  private boolean isDraining;
  private boolean isReadPending;
  private boolean isDelivering;

  Http1Handler(ServerContext server) {
    this.server = server;
    this.waitingBytes = server.buffers().new Share();
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    this.context = context;
    flush = new TurnFlush(context.executor(), context::flush);
    IdleTracker.watch(context.channel(), server.limits().idle(), this::tick);
    readNext();
  }

  private void tick() {
    if (head.tick(current == null)) {
      context().close();
    } else if (current != null) {
      current.tick();
    }
  }

  boolean isDraining() {
    return isDraining;
  }

  boolean hasWaitingInput() {
    return !waiting.isEmpty();
  }

  void nextRequest() {
    current = null;
    readNext();
  }

  /** Asks for the next part: the head of a request, or a piece of its body. */
  void readNext() {
    isReadPending = true;
    deliver();
  }

  private void deliver() {
    if (isDelivering) {
      return;
    }
    isDelivering = true;
    while (isReadPending && !waiting.isEmpty()) {
      isReadPending = false;
      take(waiting.remove());
    }
    isDelivering = false;
    // Reading continues during a call in order to detect a disconnect.
    context().channel().config().setAutoRead(waiting.isEmpty());
  }

  private ChannelHandlerContext context() {
    return requireNonNull(context, "context");
  }

  void flushSoon() {
    requireNonNull(flush, "flush").due();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (current != null && current.isTunnel()) {
      current.tunnelled((ByteBuf) message);
    } else {
      waiting.add(message);
      waitingBytes.add(bytesOf(message));
      deliver();
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    if (current != null) {
      current.onRead();
    }
  }

  private static int bytesOf(Object message) {
    return PART_OVERHEAD_BYTES
        + (message instanceof HttpContent part ? part.content().readableBytes() : 0);
  }

  private void take(Object message) {
    waitingBytes.add(-bytesOf(message));
    try {
      if (current != null && !current.isValid()) {
        readNext(); // The end of an invalid request is unknown, so nothing after it is interpreted.
      } else if (message instanceof HttpRequest request) {
        begin(request);
      } else if (message instanceof HttpContent content && current != null) {
        current.received(content);
      }
    } finally {
      ReferenceCountUtil.release(message);
    }
  }

  private void begin(HttpRequest request) {
    head.progress();
    Http1Exchange exchange = new Http1Exchange(this, context(), server, request);
    current = exchange;
    exchange.listener = server.handler().handle(exchange);
    if (HttpUtil.is100ContinueExpected(request)) {
      exchange.interim(Head.empty().status(HttpResponseStatus.CONTINUE.codeAsText()));
    }
    readNext();
  }

  void writeHead(Http2Headers headers) {
    HttpResponseStatus status = HttpResponseStatus.valueOf(Head.status(headers));
    Http1Writer out = new Http1Writer(HEAD_BYTES).text("HTTP/1.1 ");
    out.text(status.code() == 200 ? "200 OK" : status.toString()).endLine();
    for (Map.Entry<CharSequence, CharSequence> header : headers) {
      if (header.getKey().charAt(0) != ':') {
        out.header(header.getKey(), header.getValue());
      }
    }
    flushSoon();
    context().write(out.endLine().toBuffer(), context().voidPromise());
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (current != null && current.isWritable()) {
      current.listener.onWritable();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    isDraining |= event instanceof Drain;
    if (event == Drain.CLOSE && current == null) {
      context.close();
    } else if (event == Drain.CLOSE && current != null) {
      current.closeAfterResponse();
    } else if (event instanceof Drain.EndStreams end && current != null) {
      current.drain(end);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    waiting.forEach(ReferenceCountUtil::release);
    waiting.clear();
    waitingBytes.set(0);
    Http1Exchange open = current;
    current = null;
    if (open != null) {
      open.onClosed();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    BrokenConnection.close(context, cause);
  }
}
