package io.quorate.gateway.internal.proxy;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import io.quorate.core.time.Ticker;
import io.quorate.gateway.internal.health.Visit;
import io.quorate.gateway.internal.http.BufferBudget;
import io.quorate.gateway.internal.http.Http1Writer;
import io.quorate.gateway.internal.http.Sockets;
import io.quorate.gateway.internal.http.TurnFlush;
import io.quorate.gateway.internal.http.WriteQueue;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/1.1 connection to an endpoint, which serves one {@link Attempt} at a time. Confined to
 * its event loop.
 */
// A failed write shows on the reading side, after any response that has already arrived.
@SuppressWarnings("FutureReturnValueIgnored")
final class UpstreamConnection extends ChannelInboundHandlerAdapter {
  static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  private static final int HEAD_BYTES_MAX = 64 << 10;
  private static final int PART_BYTES_MAX = 64 << 10;

  /** The records and the incomplete read that TLS holds while a response is paused. */
  private static final int TLS_BYTES = 64 << 10;

  private final Endpoint endpoint;
  private final EventLoop loop;
  private final Channel channel;
  private final TurnFlush flush;
  private final WriteQueue unsent;
  private final BufferBudget.Share tlsBuffers;
  private final Ticker ticker = Ticker.system();

  /** Null while the connection is idle or closed. */
  private @Nullable Attempt attempt;

  /** The attempt that waits for the connection to be established, even after it has timed out. */
  private @Nullable Visit connecting;

  private long idleSinceNanos;
  private boolean isReused;
  private boolean isEncrypted;

  /** Whether a byte of the current request may have left this process. */
  private boolean hasSent;

  /** Whether a byte has arrived in response to the current request. */
  private boolean hasReceived;

  /**
   * Creates an unconnected socket.
   *
   * @throws io.netty.channel.ChannelException if the process has no file descriptor left
   */
  UpstreamConnection(Endpoint endpoint, EventLoop loop, BufferBudget budget) {
    this.unsent = new WriteQueue(budget);
    this.tlsBuffers = budget.new Share();
    this.endpoint = endpoint;
    this.loop = loop;
    this.channel = Sockets.open(loop, budget);
    this.flush = new TurnFlush(loop, this::flushNow);
  }

  Endpoint endpoint() {
    return endpoint;
  }

  boolean isReused() {
    return isReused;
  }

  boolean hasSent() {
    return hasSent;
  }

  boolean hasReceived() {
    return hasReceived;
  }

  long idleNanos() {
    return ticker.nanos() - idleSinceNanos;
  }

  /** Serves an attempt, after connecting unless the connection comes from the pool. */
  void begin(Attempt next, Visit visit) {
    attempt = next;
    hasSent = false;
    hasReceived = false;
    if (isReused) {
      next.onConnected();
      return;
    }
    connecting = visit;
    channel.config().setConnectTimeoutMillis(Endpoint.CONNECT_TIMEOUT_MILLIS);
    // A server may respond and close before it has read the body; its response must still be read.
    channel.config().setOption(ChannelOption.AUTO_CLOSE, false);
    SslHandler tls = endpoint.newTlsHandler(channel.alloc());
    if (tls != null) {
      isEncrypted = true;
      Sockets.encrypt(channel, tls);
      tls.handshakeFuture().addListener(this::established);
    }
    channel.pipeline().addLast(new Decoder(), this);
    channel
        .connect(endpoint.address())
        .addListener(connected -> {
          if (tls == null || !connected.isSuccess()) {
            established(connected);
          }
        });
  }

  private void established(Future<?> result) {
    if (!result.isSuccess()) {
      fail(result.cause());
    } else if (attempt == null) {
      close();
    } else {
      connecting = null;
      long period = IDLE_NANOS_MAX / 2;
      Future<?> timer =
          loop.scheduleWithFixedDelay(this::expire, period, period, TimeUnit.NANOSECONDS);
      channel.closeFuture().addListener(closed -> timer.cancel(false));

      requireNonNull(attempt).onConnected();
    }
  }

  private void expire() {
    if (attempt == null && idleNanos() > IDLE_NANOS_MAX) {
      close();
    }
  }

  /** Writes bytes at the end of this turn of the event loop, and releases them. */
  void write(ByteBuf data, boolean isChunked, boolean isEnd) {
    if (isEncrypted && !hasSent) {
      // TLS also flushes on its own, as at the end of its handshake, so a write already counts as
      // sent.
      if (isStale()) {
        data.release();
        flush.due();
        return;
      }
      hasSent = true;
    }
    int bytes = data.readableBytes();
    unsent.add(bytes);
    Http1Writer.writeBody(channel, data, isChunked, isEnd)
        .addListener(written -> {
          unsent.remove(bytes);
          if (written.isSuccess() && attempt != null) {
            attempt.onWritten();
            notifyIfWritable();
          }
        });
    flush.due();
  }

  private boolean isStale() {
    return !channel.isActive()
        || (attempt != null && !attempt.isRepeatable() && Sockets.isClosedByPeer(channel));
  }

  private void flushNow() {
    if (attempt == null) {
      return;
    }
    // The last moment at which a request that must not be repeated can move to another connection.
    if (!hasSent && isStale()) {
      fail(new EOFException("the server closed the connection before the request was sent"));
      return;
    }
    hasSent = true;
    channel.flush();
  }

  boolean isWritable() {
    return unsent.hasRoom() && channel.isWritable();
  }

  private void notifyIfWritable() {
    if (attempt != null && isWritable()) {
      attempt.onWritable();
    }
  }

  /**
   * Reserves the memory for a response that may have to be paused; returns false if there is none.
   */
  boolean tryReserveDownload() {
    return !isEncrypted
        || attempt == null
        || tlsBuffers.tryReserve(TLS_BYTES, BufferBudget.Level.REFUSE_LARGE);
  }

  void setReading(boolean isReading) {
    if (!isReading && isEncrypted && attempt != null) {
      tlsBuffers.set(TLS_BYTES);
    }
    channel.config().setAutoRead(isReading);
  }

  /** Returns the connection to the pool after a complete request and response. */
  void release() {
    if (!channel.isActive()
        || channel.bytesBeforeUnwritable() < channel.config().getWriteBufferHighWaterMark()
        || flush.isDue()) {
      close(); // The server has responded without reading all of the request.
      return;
    }
    attempt = null;
    isReused = true;
    tlsBuffers.set(0);
    idleSinceNanos = ticker.nanos();
    setReading(true);
    endpoint.giveBack(loop, this);
  }

  /** Closes the connection without notifying its attempt. */
  void close() {
    if (attempt == null) {
      endpoint.forget(loop, this);
    }
    attempt = null;
    connecting = null;
    tlsBuffers.set(0);
    channel.close();
  }

  /**
   * Closes the connection, but lets a connection attempt finish, because its result concerns the
   * endpoint.
   */
  void closeAfterConnecting() {
    if (connecting == null) {
      close();
    } else {
      attempt = null;
    }
  }

  /** Closes a tunnel after the bytes that are still buffered, if the server reads them in time. */
  void closeAfterWrites() {
    attempt = null;
    idleSinceNanos = ticker.nanos();
    channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(written -> channel.close());
  }

  /** Closes the connection and notifies its attempt. */
  void fail(Throwable cause) {
    if (connecting != null) {
      connecting.unreachable();
    }
    Attempt failed = attempt;
    close();
    if (failed != null) {
      failed.onBroken(cause);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    try {
      if (message instanceof HttpObject part && part.decoderResult().isFailure()) {
        fail(part.decoderResult().cause());
      } else if (attempt != null) {
        attempt.onMessage(message);
      }
    } finally {
      ReferenceCountUtil.release(message);
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    notifyIfWritable();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof SslCloseCompletionEvent) {
      context.close(); // A server may wait for this before it closes the socket.
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    fail(new EOFException("the server closed the connection before the end of the response"));
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    fail(cause);
  }

  private final class Decoder extends HttpResponseDecoder {
    Decoder() {
      super(
          new HttpDecoderConfig().setMaxHeaderSize(HEAD_BYTES_MAX).setMaxChunkSize(PART_BYTES_MAX));
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
        throws Exception {
      if (attempt == null || !hasSent) {
        // These bytes would be taken for the response to the next request.
        in.skipBytes(in.readableBytes());
        fail(new IOException("the server sent bytes that no request has asked for"));
        return;
      }
      hasReceived = true;
      super.decode(context, in, out);
    }

    @Override
    protected boolean isContentAlwaysEmpty(HttpMessage message) {
      return attempt == null || attempt.isBodiless(((HttpResponse) message).status().code());
    }

    /** Rejects ambiguous framing, which older Netty versions would accept. */
    @Override
    protected void handleTransferEncodingChunkedWithContentLength(HttpMessage message) {
      throw new IllegalArgumentException("both Transfer-Encoding and Content-Length");
    }
  }
}
