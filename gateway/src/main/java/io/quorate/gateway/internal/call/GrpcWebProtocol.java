package io.quorate.gateway.internal.call;

import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2Headers;
import io.quorate.gateway.internal.http.Exchange;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;

/**
 * The protocol of a gRPC-Web client. Browser scripts cannot read HTTP trailers, so they are sent as
 * the last frame of the body. In the text variant, each frame is base64-encoded separately.
 */
final class GrpcWebProtocol implements ClientProtocol {
  private static final int TRAILERS = 0x80;

  private final Exchange exchange;
  private final MessageFrames frames;
  private final String contentType;
  private final boolean isText;
  private final boolean admitsTransactions;
  private final StringBuilder undecoded = new StringBuilder();
  private boolean hasBegun;

  GrpcWebProtocol(Exchange exchange, String contentType, int bytesMax, boolean admitsTransactions) {
    this.exchange = exchange;
    this.contentType = contentType;
    this.isText = contentType.startsWith("application/grpc-web-text");
    this.admitsTransactions = admitsTransactions;
    this.frames = new MessageFrames(bytesMax, GrpcProtocol.isGzip(exchange.request()));
  }

  @Override
  public void read(ByteBuf data, Messages messages) {
    if (!isText) {
      frames.add(data, messages);
      return;
    }
    undecoded.append(data.toString(StandardCharsets.US_ASCII));
    int whole = undecoded.length() / 4 * 4;
    for (int from = 0; from < whole; ) {
      // Padding ends a base64 chunk, and another chunk may follow it.
      int padding = undecoded.indexOf("=", from);
      int end = padding < 0 || padding >= whole ? whole : (padding / 4 + 1) * 4;
      frames.add(decoded(undecoded.substring(from, end)), messages);
      from = end;
    }
    undecoded.delete(0, whole);
  }

  private static ByteBuf decoded(String text) {
    try {
      return Unpooled.wrappedBuffer(Base64.getDecoder().decode(text));
    } catch (IllegalArgumentException e) {
      throw Status.INVALID_ARGUMENT
          .withDescription("the body is not valid base64")
          .asRuntimeException();
    }
  }

  @Override
  public void readEnd(Messages messages) {
    // The last chunk may be unpadded.
    frames.add(decoded(undecoded.toString()), messages);
    frames.end();
  }

  @Override
  public void begin(Metadata headers) {
    hasBegun = true;
    Http2Headers head = HeaderTranslation.toResponseHead(headers);
    exchange.headers(head.set("content-type", contentType), false);
  }

  @Override
  public void message(byte[] message) {
    write(GrpcProtocol.frame(0, message), false);
  }

  private void write(byte[] frame, boolean isEnd) {
    exchange.data(
        Unpooled.wrappedBuffer(isText ? Base64.getEncoder().encode(frame) : frame), isEnd);
  }

  @Override
  public void end(Status status, Metadata trailers) {
    if (!hasBegun) {
      begin(new Metadata());
    }
    exchange.endsWith(status.getCode());
    StringBuilder text = new StringBuilder();
    for (Map.Entry<CharSequence, CharSequence> each :
        GrpcProtocol.trailers(status, trailers, admitsTransactions)) {
      text.append(each.getKey()).append(": ").append(each.getValue()).append("\r\n");
    }
    write(GrpcProtocol.frame(TRAILERS, text.toString().getBytes(StandardCharsets.US_ASCII)), true);
  }
}
