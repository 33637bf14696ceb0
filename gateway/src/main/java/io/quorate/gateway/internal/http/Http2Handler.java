package io.quorate.gateway.internal.http;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.AbstractHttp2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An HTTP/2 connection: an {@link Exchange} for each stream. */
// A write that fails closes the connection, which ends its requests.
@SuppressWarnings("FutureReturnValueIgnored")
final class Http2Handler extends Http2ConnectionHandler {

  static final class Builder extends AbstractHttp2ConnectionHandlerBuilder<Http2Handler, Builder> {
    private final ServerContext server;

    Builder(ServerContext server) {
      this.server = server;
      HttpLimits limits = server.limits();
      Http2Connection connection = new DefaultHttp2Connection(true);
      // Refill the connection window immediately, so that a stalled stream cannot block the
      // others.
      connection
          .local()
          .flowController(
              new DefaultHttp2LocalFlowController(
                  connection, DefaultHttp2LocalFlowController.DEFAULT_WINDOW_UPDATE_RATIO, true));
      // RFC 9113 §5.3.2 deprecates priorities.
      connection
          .remote()
          .flowController(
              new DefaultHttp2RemoteFlowController(
                  connection, new UniformStreamByteDistributor(connection)));
      connection(connection);
      decoderEnforceMaxRstFramesPerWindow(0, 0); // ResetBudget limits resets instead.
      initialSettings(
          Http2Settings.defaultSettings()
              .maxConcurrentStreams(limits.streams())
              .initialWindowSize(ReceiveWindow.INITIAL_BYTES)
              .maxHeaderListSize(HEADER_TOLERANCE * limits.headerBytes()));
    }

    @Override
    public Http2Handler build() {
      return super.build();
    }

    @Override
    protected Http2Handler build(
        Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder, Http2Settings settings) {
      Http2Handler built = new Http2Handler(decoder, encoder, settings, server);
      frameListener(built.new Frames());
      return built;
    }
  }

  /** The payload of the PING that follows the first GOAWAY of a graceful shutdown. */
  private static final long DRAIN_PING = 1;

  /**
   * Netty closes the whole connection if headers far exceed its limit. It is therefore given this
   * multiple of the configured limit, which this class enforces for each stream.
   */
  private static final long HEADER_TOLERANCE = 4;

  /**
   * The size that each field adds to a header list, besides its name and value (RFC 9113 §6.5.2).
   */
  private static final int HEADER_OVERHEAD_BYTES = 32;

  /** This window costs no memory: the windows of the streams bound what is buffered. */
  private static final int CONNECTION_WINDOW_BYTES = 4 * ReceiveWindow.BYTES_MAX;

  /** The streams that only discard the rest of their request, oldest first. */
  private final SequencedSet<Http2Exchange> lingering = new LinkedHashSet<>();

  /** The highest stream that this side has reset. */
  private int lastResetStream;

  private final ResetBudget resets;
  private final ServerContext server;
  private final Http2Connection.PropertyKey key;

  private final IdleTracker empty = new IdleTracker();
  private boolean isClosing;

  /** Whether a stream has ended after the drain's PING, whose reply confirms all earlier ones. */
  private boolean hasUnconfirmedResponse;

  /** The one response that may still turn out to be a {@link SmallResponse}. */
  private @Nullable Http2Exchange holding;

  private @Nullable ChannelHandlerContext context;
  private @Nullable TurnFlush flush;

  private Http2Handler(
      Http2ConnectionDecoder decoder,
      Http2ConnectionEncoder encoder,
      Http2Settings settings,
      ServerContext server) {
    super(decoder, encoder, settings);
    this.server = server;
    this.resets = new ResetBudget(server.limits().streams());
    this.key = connection().newKey();
    connection()
        .addListener(
            new Http2ConnectionAdapter() {

              @Override
              public void onStreamClosed(Http2Stream stream) {
                Http2Exchange exchange = stream.getProperty(key);
                if (exchange != null) {
                  if (exchange.isLingering()) {
                    lingering.remove(exchange);
                  }
                  exchange.onClosed(resets);
                }
                empty.progress();
                hasUnconfirmedResponse = connection().goAwaySent();
                closeIfFinished();
              }
            });
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) throws Exception {
    this.context = context;
    flush =
        new TurnFlush(
            context.executor(),
            () -> {
              hold(null);
              flush(context);
            });
    super.handlerAdded(context);
    IdleTracker.watch(context.channel(), server.limits().idle(), this::tick);
  }

  private void tick() {
    if (empty.tick(connection().numActiveStreams() == 0)) {
      closeAfterStreams();
    }
    forEachExchange(Http2Exchange::tick);
  }

  private void forEachExchange(Consumer<Http2Exchange> action) {
    try {
      connection()
          .forEachActiveStream(stream -> {
            Http2Exchange exchange = stream.getProperty(key);
            if (exchange != null) {
              action.accept(exchange);
            }
            return true;
          });
    } catch (Http2Exception e) {
      onError(context(), false, e);
    }
  }

  /**
   * Shuts down gracefully (RFC 9113 §6.8). The first GOAWAY still accepts streams that are in
   * transit; the second follows a round trip later and names the last accepted stream.
   */
  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event == Drain.ANNOUNCE && !connection().goAwaySent()) {
      gracefulShutdownTimeoutMillis(-1); // The server's drain may be longer than Netty's 30 s.
      goAway(Integer.MAX_VALUE);
      encoder().writePing(context, false, DRAIN_PING, context.newPromise());
      flushSoon();
    } else if (event == Drain.CLOSE) {
      closeAfterStreams();
    } else if (event instanceof Drain.EndStreams end) {
      forEachExchange(exchange -> exchange.drain(end));
    }
  }

  private void goAway(int lastStream) {
    goAway(
        context(),
        lastStream,
        Http2Error.NO_ERROR.code(),
        Unpooled.EMPTY_BUFFER,
        context().newPromise());
  }

  private void closeAfterStreams() {
    if (!isClosing) {
      isClosing = true;
      goAway(connection().remote().lastStreamCreated());
      flushSoon();
      closeIfFinished();
    }
  }

  /**
   * Gives the client a second to read the last response. A closed socket would answer its window
   * updates with a TCP reset, which can discard the part that it has not read yet.
   */
  private void closeIfFinished() {
    if (isClosing && connection().numActiveStreams() == 0 && context().channel().isActive()) {
      Runnable close = context().channel()::close;
      if (hasUnconfirmedResponse) {
        context().executor().schedule(close, 1, TimeUnit.SECONDS);
      } else {
        close.run();
      }
    }
  }

  /** Lets a response hold back its beginning until the end of this turn, or the next response. */
  void hold(@Nullable Http2Exchange next) {
    Http2Exchange previous = holding;
    holding = next;
    if (previous != null) {
      previous.writeHeld();
    }
  }

  void linger(Http2Exchange exchange) {
    lingering.add(exchange);
    keepStreamFree();
  }

  /** Rejected requests must not use up the streams that the client may open. */
  private void keepStreamFree() {
    if (!lingering.isEmpty() && connection().numActiveStreams() >= server.limits().streams()) {
      lingering.removeFirst().refuseRest();
    }
  }

  @Override
  public ChannelFuture resetStream(
      ChannelHandlerContext context, int streamId, long errorCode, ChannelPromise promise) {
    lastResetStream = Math.max(lastResetStream, streamId);
    return super.resetStream(context, streamId, errorCode, promise);
  }

  /**
   * Netty closes a connection after 200 stream errors, so two harmless ones are kept from it:
   * frames that were in transit when their stream was reset (RFC 9113 §5.1), and a body that a
   * client ends short of its length because it already has the response.
   */
  @Override
  protected void onStreamError(
      ChannelHandlerContext context,
      boolean isOutbound,
      Throwable cause,
      Http2Exception.StreamException error) {
    Http2Stream stream = connection().stream(error.streamId());
    Http2Exchange exchange = stream == null ? null : stream.getProperty(key);
    boolean wasInTransit =
        stream == null
            && error.error() == Http2Error.STREAM_CLOSED
            && error.streamId() <= lastResetStream;
    if (exchange != null && exchange.isLingering()) {
      exchange.refuseRest();
    } else if (!wasInTransit) {
      super.onStreamError(context, isOutbound, cause, error);
    }
  }

  static long sizeOf(Http2Headers headers) {
    long bytes = 0;
    for (Map.Entry<CharSequence, CharSequence> header : headers) {
      bytes += header.getKey().length() + header.getValue().length() + HEADER_OVERHEAD_BYTES;
    }
    return bytes;
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) throws Exception {
    if (Http2CodecUtil.getEmbeddedHttp2Exception(cause) == null) {
      BrokenConnection.close(context, cause);
    } else {
      super.exceptionCaught(context, cause);
    }
  }

  private ChannelHandlerContext context() {
    return requireNonNull(context, "context");
  }

  void flushSoon() {
    requireNonNull(flush, "flush").due();
  }

  private final class Frames extends Http2FrameAdapter {
    @Override
    public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings)
        throws Http2Exception {
      Http2Stream all = connection().connectionStream();
      Http2LocalFlowController flow = decoder().flowController();
      flow.incrementWindowSize(all, CONNECTION_WINDOW_BYTES - flow.initialWindowSize(all));
    }

    @Override
    public void onHeadersRead(
        ChannelHandlerContext context,
        int streamId,
        Http2Headers headers,
        int streamDependency,
        short weight,
        boolean exclusive,
        int padding,
        boolean isEnd)
        throws Http2Exception {
      onHeadersRead(context, streamId, headers, padding, isEnd);
    }

    @Override
    public void onHeadersRead(
        ChannelHandlerContext context,
        int streamId,
        Http2Headers headers,
        int padding,
        boolean isEnd)
        throws Http2Exception {
      if (resets.isSpent()) {
        throw Http2Exception.connectionError(
            Http2Error.ENHANCE_YOUR_CALM, "too many streams were reset right after their start");
      }
      Http2Stream stream = connection().stream(streamId);
      Http2Exchange exchange = stream.getProperty(key);
      if (exchange == null) {
        CharSequence host = headers.getAndRemove(HttpHeaderNames.HOST);
        if (host != null && headers.authority() == null) {
          headers.authority(host); // RFC 9113 §8.3.1
        }
        exchange = new Http2Exchange(Http2Handler.this, context, server, stream, headers, !isEnd);
        if (sizeOf(headers) > server.limits().headerBytes()) {
          exchange.violation = Violation.HEADERS_TOO_LARGE;
        }
        keepStreamFree();
        stream.setProperty(key, exchange);
        exchange.listener = server.handler().handle(exchange);
        if (!isEnd && headers.contains(HttpHeaderNames.EXPECT, HttpHeaderValues.CONTINUE, true)) {
          exchange.interim(Head.empty().status(HttpResponseStatus.CONTINUE.codeAsText()));
        }
      }
      if (isEnd) {
        exchange.ended();
      }
    }

    @Override
    public void onPingAckRead(ChannelHandlerContext context, long data) {
      if (data == DRAIN_PING) {
        closeAfterStreams();
      }
    }

    @Override
    public void onWindowUpdateRead(ChannelHandlerContext context, int streamId, int bytes) {
      Http2Exchange exchange = connection().stream(streamId).getProperty(key);
      if (exchange != null) {
        exchange.onWindowUpdate();
      }
    }

    @Override
    public int onDataRead(
        ChannelHandlerContext context, int streamId, ByteBuf data, int padding, boolean isEnd) {
      Http2Exchange exchange = connection().stream(streamId).getProperty(key);
      int discarded = data.isReadable() ? exchange.received(data) : 0;
      if (isEnd) {
        exchange.ended();
      }
      return padding + discarded;
    }
  }
}
