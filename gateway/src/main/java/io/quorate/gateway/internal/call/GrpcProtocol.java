package io.quorate.gateway.internal.call;

import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.Head;
import io.quorate.gateway.internal.status.PercentText;
import java.nio.ByteBuffer;
import java.util.Base64;

/**
 * The protocol of a native gRPC client over HTTP/2. Messages are forwarded without being parsed.
 */
final class GrpcProtocol implements ClientProtocol {
  private static final AsciiString TYPE = AsciiString.cached("application/grpc");
  private static final AsciiString ENCODING = AsciiString.cached("grpc-encoding");
  private static final AsciiString STATUS = AsciiString.cached("grpc-status");
  private static final AsciiString STATUS_OK = AsciiString.cached("0");
  static final Metadata.Key<byte[]> DETAILS =
      Metadata.Key.of("grpc-status-details-bin", Metadata.BINARY_BYTE_MARSHALLER);

  private final Exchange exchange;
  private final MessageFrames frames;
  private final boolean admitsTransactions;
  private boolean hasBegun;

  GrpcProtocol(Exchange exchange, int bytesMax, boolean admitsTransactions) {
    this.admitsTransactions = admitsTransactions;
    this.exchange = exchange;
    this.frames = new MessageFrames(bytesMax, isGzip(exchange.request()));
  }

  static boolean isGzip(Http2Headers request) {
    return "gzip".contentEquals(request.get(ENCODING, ""));
  }

  @Override
  public void read(ByteBuf data, Messages messages) {
    frames.add(data, messages);
  }

  @Override
  public void readEnd(Messages messages) {
    frames.end();
  }

  @Override
  public void begin(Metadata headers) {
    hasBegun = true;
    exchange.headers(
        HeaderTranslation.toResponseHead(headers).set(HttpHeaderNames.CONTENT_TYPE, TYPE), false);
  }

  @Override
  public void message(byte[] message) {
    exchange.data(Unpooled.wrappedBuffer(frame(0, message)), false);
  }

  static byte[] frame(int flags, byte[] message) {
    return ByteBuffer.allocate(5 + message.length)
        .put((byte) flags)
        .putInt(message.length)
        .put(message)
        .array();
  }

  @Override
  public void end(Status status, Metadata trailers) {
    exchange.endsWith(status.getCode());
    Http2Headers last = trailers(status, trailers, admitsTransactions);
    if (hasBegun) {
      exchange.trailers(last);
    } else {
      exchange.headers(last.status(Head.OK).set(HttpHeaderNames.CONTENT_TYPE, TYPE), true);
    }
  }

  static Http2Headers trailers(Status status, Metadata trailers, boolean admitsTransactions) {
    Http2Headers last = HeaderTranslation.toHeaders(trailers);
    if (admitsTransactions) {
      HeaderTranslation.copyVerdict(trailers, last);
    }
    last.set(STATUS, status.isOk() ? STATUS_OK : Integer.toString(status.getCode().value()));
    String description = status.getDescription();
    if (description != null) {
      last.set("grpc-message", PercentText.encode(description));
    }
    byte[] details = trailers.get(DETAILS);
    if (details != null) {
      last.set(
          "grpc-status-details-bin", Base64.getEncoder().withoutPadding().encodeToString(details));
    }
    return last;
  }
}
