package io.quorate.gateway.internal.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import io.quorate.core.time.Ticker;
import org.jspecify.annotations.Nullable;

/** One stream of an HTTP/2 connection. */
// A write that fails closes the stream, which ends its request.
@SuppressWarnings("FutureReturnValueIgnored")
final class Http2Exchange extends Exchange {
  private final Http2Handler owner;
  private final ChannelHandlerContext context;
  private final HttpDate date;
  private final ReceiveWindow receiveWindow;
  private final Ticker ticker = Ticker.system();
  private @Nullable Linger linger;
  private final Http2Stream stream;

  private @Nullable Http2Headers heldHead;
  private @Nullable ByteBuf heldBody;
  private boolean hasResponseBegun;
  private boolean isResponseComplete;

  private final long begunNanos = ticker.nanos();
  private final IdleTracker body = new IdleTracker();
  private final IdleTracker unread = new IdleTracker();

  /** The stream's send window at the last tick. A change shows that data was sent. */
  private int window;

  Http2Exchange(
      Http2Handler owner,
      ChannelHandlerContext context,
      ServerContext server,
      Http2Stream stream,
      Http2Headers request,
      boolean hasBody) {
    super(context.channel(), server.buffers(), request, "2", hasBody);
    this.owner = owner;
    this.context = context;
    this.date = server.date();
    this.stream = stream;
    receiveWindow =
        new ReceiveWindow(owner.decoder().flowController(), stream, server.buffers(), begunNanos);
  }

  /** Handles a part of the body, and returns the number of bytes that were discarded. */
  int received(ByteBuf data) {
    if (isResponseComplete) {
      if (linger != null) {
        linger.progress();
      }
      return data.readableBytes();
    }
    body.received(data.readableBytes());
    receiveWindow.chargeCredit();
    deliver(data);
    return 0;
  }

  void ended() {
    completeRequest();
    receiveWindow.release();
    listener.onEnd();
  }

  void onWindowUpdate() {
    unread.progress();
  }

  void onClosed(ResetBudget resets) {
    resets.streamClosed(!isResponseComplete, ticker.nanos() - begunNanos);
    receiveWindow.release();
    unsent.unreserve();
    if (linger != null) {
      linger.cancel();
    }
    cancel();
  }

  boolean isLingering() {
    return linger != null;
  }

  void tick() {
    if (isLingering()) {
      return;
    }
    int before = window;
    window = owner.encoder().flowController().windowSize(stream);
    boolean isWaiting = isResponseComplete || !unsent.isEmpty();
    if (unread.tick(isWaiting && window == before)) {
      abortStalled();
    } else if (body.tick(isWaitingForBody())) {
      listener.onStall();
    }
  }

  private void abortStalled() {
    if (context.channel().isWritable() && !stream.isResetSent()) {
      cancel();
      sendReset(Http2Error.CANCEL);
    } else {
      context.close(); // The client does not read, so it would not receive a reset.
    }
  }

  private void cancel() {
    if (!isResponseComplete) {
      isResponseComplete = true;
      cancelHandler();
    }
  }

  @Override
  void acceptMore(int bytes) {
    try {
      if (!isRequestComplete
          && !isResponseComplete
          && receiveWindow.consume(bytes, ticker.nanos())) {
        owner.flushSoon();
      }
    } catch (Http2Exception e) {
      owner.onError(context, false, e);
    }
  }

  @Override
  public void interim(Http2Headers headers) {
    if (!hasResponseBegun && context.channel().isWritable()) {
      writeHeaders(headers, false);
    }
  }

  void writeHeld() {
    Http2Headers head = heldHead;
    ByteBuf data = heldBody;
    heldHead = null;
    heldBody = null;
    if (head != null) {
      writeHeaders(head, false);
    }
    if (data != null) {
      writeData(data, false);
    }
  }

  private void writeData(ByteBuf data, boolean isEnd) {
    if (isResponseComplete) {
      data.release();
      return;
    }
    int bytes = data.readableBytes();
    unsent.add(bytes);
    ChannelFuture write =
        owner.encoder().writeData(context, stream.id(), data, 0, isEnd, context.newPromise());
    written(write, isEnd);
    write.addListener(sent -> {
      unsent.remove(bytes);
      if (sent.isSuccess() && isWritable()) {
        listener.onWritable();
      }
    });
  }

  private void writeSmall(Http2Headers head, ByteBuf data, Http2Headers trailers) {
    heldHead = null;
    heldBody = null;
    int bytes = data.readableBytes();
    unsent.add(bytes);
    ChannelPromise write =
        context
            .newPromise()
            .addListener(sent -> {
              unsent.remove(bytes);
              data.release();
            });
    owner
        .encoder()
        .flowController()
        .addFlowControlled(stream, new SmallResponse(owner, stream, head, data, trailers, write));
    written(write, true);
  }

  private void writeHeaders(Http2Headers headers, boolean isEnd) {
    if (!isResponseComplete) {
      written(
          owner
              .encoder()
              .writeHeaders(context, stream.id(), headers, 0, isEnd, context.newPromise()),
          isEnd);
    }
  }

  private void written(ChannelFuture write, boolean isEnd) {

    isResponseComplete |= isEnd;
    if (isEnd && !isRequestComplete) {
      discardRest();
      // Wait for the write, because a reset would discard response frames that are still queued.
      write.addListener(sent -> awaitRest());
    }
    owner.flushSoon();
  }

  private boolean isClosed() {
    return stream.state() == Http2Stream.State.CLOSED || stream.isResetSent();
  }

  private void discardRest() {
    try {
      if (!isClosed() && !isGrpc()) {
        receiveWindow.discard(unconsumed);
      }
    } catch (Http2Exception e) {
      owner.onError(context, false, e);
    }
  }

  private void awaitRest() {
    if (isGrpc()) {
      refuseRest(); // gRPC clients read while they send, and their stream may never end.
    } else if (!isRequestComplete && !isClosed()) {
      linger = new Linger(eventLoop(), this::refuseRest);
      owner.linger(this);
    }
  }

  /** Asks the client to stop sending its body after a complete response (RFC 9113 §8.1). */
  void refuseRest() {
    if (!isRequestComplete && !isClosed()) {
      sendReset(Http2Error.NO_ERROR);
    }
  }

  private void sendReset(Http2Error error) {
    owner.resetStream(context, stream.id(), error.code(), context.newPromise());
    owner.flushSoon();
  }

  @Override
  public boolean isWritable() {
    // Netty's writability counts the queues of all streams, so one stalled stream would block the
    // others.
    return !isResponseComplete && unsent.hasRoom();
  }

  @Override
  Response writer() {
    return new Writer();
  }

  private final class Writer implements Response {
    @Override
    public void headers(Http2Headers headers, boolean isEnd) {
      hasResponseBegun = true;
      boolean isBodiless = Head.forbidsBody(headers) || method().equals("HEAD");
      if (isBodiless && !isEnd && !isResponseComplete) {
        eventLoop().execute(Http2Exchange.this::cancelUnlessDone);
      }
      if (isEnd || isBodiless) {
        writeHeaders(date.addTo(headers), true);
      } else {
        owner.hold(Http2Exchange.this);
        heldHead = date.addTo(headers);
        owner.flushSoon();
      }
    }

    @Override
    public void data(ByteBuf data, boolean isEnd) {
      // The headers must not wait for flow control.
      if (heldHead != null
          && heldBody == null
          && !isEnd
          && !isResponseComplete
          && data.readableBytes() <= Math.min(SmallResponse.PART_BYTES_MAX, sendWindow())) {
        heldBody = data;
      } else {
        writeHeld();
        writeData(data, isEnd);
      }
    }

    private int sendWindow() {
      Http2RemoteFlowController flow = owner.encoder().flowController();
      return Math.min(
          flow.windowSize(stream), flow.windowSize(owner.connection().connectionStream()));
    }

    @Override
    public void trailers(Http2Headers trailers) {
      if (heldHead != null
          && heldBody != null
          && !isResponseComplete
          && SmallResponse.fits(owner, heldHead, trailers)) {
        writeSmall(heldHead, heldBody, trailers);
      } else {
        writeHeld();
        writeHeaders(trailers, true);
      }
    }

    @Override
    public void reset() {
      writeHeld();
      if (!isResponseComplete) {
        isResponseComplete = true;
        sendReset(Http2Error.INTERNAL_ERROR);
      }
    }
  }
}
