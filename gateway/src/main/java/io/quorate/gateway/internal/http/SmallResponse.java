package io.quorate.gateway.internal.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;

/**
 * The headers, body and trailers of a small HTTP/2 response, such as that of a unary gRPC call,
 * written as one buffer. Netty's encoder would take six buffers and as many promises. Its flow
 * control and its HPACK state still apply.
 */
// A write that fails closes the connection.
@SuppressWarnings("FutureReturnValueIgnored")
final class SmallResponse implements Http2RemoteFlowController.FlowControlled {
  /** The limit for each part, which is far below the smallest maximum frame size. */
  static final int PART_BYTES_MAX = 1 << 10;

  private static final int FRAMING_BYTES = 64;

  private final Http2Handler owner;
  private final Http2Stream stream;
  private final Http2Headers head;
  private final ByteBuf body;
  private final Http2Headers trailers;
  private final ChannelPromise written;
  private int unwrittenBytes;

  SmallResponse(
      Http2Handler owner,
      Http2Stream stream,
      Http2Headers head,
      ByteBuf body,
      Http2Headers trailers,
      ChannelPromise written) {
    this.owner = owner;
    this.stream = stream;
    this.head = head;
    this.body = body;
    this.trailers = trailers;
    this.written = written;
    unwrittenBytes = body.readableBytes();
  }

  static boolean fits(Http2Handler owner, Http2Headers head, Http2Headers trailers) {
    Http2HeadersEncoder.Configuration hpack =
        owner.encoder().configuration().headersConfiguration();
    return hpack instanceof Http2HeadersEncoder
        && Http2Handler.sizeOf(head) + Http2Handler.sizeOf(trailers)
            <= Math.min(PART_BYTES_MAX, hpack.maxHeaderListSize());
  }

  @Override
  public int size() {
    return unwrittenBytes;
  }

  @Override
  public void write(ChannelHandlerContext context, int allowedBytes) {
    int bytes = Math.min(allowedBytes, unwrittenBytes);
    ByteBuf frames = context.alloc().heapBuffer(FRAMING_BYTES + bytes);
    if (!stream.isHeadersSent()) {
      encode(head, Http2Flags.END_HEADERS, frames);
    }
    begin(bytes, Http2FrameTypes.DATA, 0, frames).writeBytes(body, bytes);
    unwrittenBytes -= bytes;
    if (unwrittenBytes == 0) {
      encode(trailers, Http2Flags.END_HEADERS | Http2Flags.END_STREAM, frames);
    }
    context.write(frames, unwrittenBytes == 0 ? written : context.newPromise());
  }

  private ByteBuf begin(int bytes, byte type, int flags, ByteBuf frames) {
    return frames.writeMedium(bytes).writeByte(type).writeByte(flags).writeInt(stream.id());
  }

  private void encode(Http2Headers headers, int flags, ByteBuf frames) {
    int start = frames.writerIndex();
    try {
      ((Http2HeadersEncoder) owner.encoder().configuration().headersConfiguration())
          .encodeHeaders(stream.id(), headers, begin(0, Http2FrameTypes.HEADERS, flags, frames));
    } catch (Http2Exception e) {
      written.channel().close(); // The client's HPACK table may now differ from ours.
      throw new IllegalStateException(e);
    }
    frames.setMedium(start, frames.writerIndex() - start - Http2CodecUtil.FRAME_HEADER_LENGTH);
    stream.headersSent(false);
  }

  @Override
  public void writeComplete() {
    owner.closeStreamLocal(stream, written);
  }

  @Override
  public void error(ChannelHandlerContext context, Throwable cause) {
    written.tryFailure(cause);
    owner.onError(context, true, cause);
  }

  @Override
  public boolean merge(
      ChannelHandlerContext context, Http2RemoteFlowController.FlowControlled next) {
    return false;
  }
}
