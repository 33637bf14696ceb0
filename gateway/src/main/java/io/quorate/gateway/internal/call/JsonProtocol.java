package io.quorate.gateway.internal.call;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.Http2Headers;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.Head;
import io.quorate.gateway.internal.json.ResponseWriter.Content;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The protocol of an HTTP/JSON client. The HTTP status code reports the outcome of the call. Once a
 * streaming response has started, an error is reported as its last element instead.
 */
final class JsonProtocol implements ClientProtocol {
  /** The metadata by which a service chooses the status code of the response. */
  private static final Metadata.Key<String> STATUS =
      Metadata.Key.of("quorate-http-status", Metadata.ASCII_STRING_MARSHALLER);

  private static final Set<String> WITHOUT_BODY = Set.of("204", "205", "304");

  private final Exchange exchange;
  private final JsonRule rule;
  private final JsonRequest request;
  private final @Nullable JsonStream stream;

  private Http2Headers head = Head.empty().status(Head.OK);
  private @Nullable Content response;

  JsonProtocol(Exchange exchange, JsonRule rule, JsonRequest request) {
    this.exchange = exchange;
    this.rule = rule;
    this.request = request;
    this.stream =
        rule.method().isServerStreaming()
            ? new JsonStream(
                exchange,
                rule.writer().isRaw()
                    ? StreamForm.RAW
                    : StreamForm.accepted(exchange.request().getAll(HttpHeaderNames.ACCEPT)),
                rule.target().rules().heartbeat())
            : null;
  }

  @Override
  public void read(ByteBuf data, Messages messages) {
    request.read(data, messages);
    if (stream != null && rule.method().isClientStreaming()) {
      stream.expectResponse();
    }
  }

  @Override
  public void readEnd(Messages messages) {
    request.readEnd(messages);
    if (stream != null) {
      stream.expectResponse();
    }
  }

  @Override
  public void begin(Metadata headers) {
    head = HeaderTranslation.toResponseHead(headers);
    String status = headers.get(STATUS);
    if (status != null) {
      if (!status.matches("[2-5]\\d\\d") || (stream != null && WITHOUT_BODY.contains(status))) {
        throw HttpRefusal.of(
            502,
            Status.INTERNAL,
            ("the service sent an invalid %s: \"%s\" (expected: 200 to 599; for a"
                    + " stream, a status that allows a body)")
                .formatted(STATUS.name(), status));
      }
      head.status(status);
    }
    if (stream != null) {
      stream.head(head);
    }
  }

  @Override
  public void message(byte[] message) {
    Content content;
    try {
      content = rule.writer().write(message);
    } catch (InvalidProtocolBufferException e) {
      throw Status.INTERNAL
          .withDescription("the service's response cannot be written as JSON: " + e.getMessage())
          .asRuntimeException();
    }
    if (!HeaderTranslation.isPrintable(content.type())) {
      throw Status.INTERNAL
          .withDescription("the content_type of the service's response is not a valid header value")
          .asRuntimeException();
    }
    if (stream == null) {
      response = content;
    } else {
      stream.message(content.type(), content.data());
    }
  }

  @Override
  public void end(Status status, Metadata trailers) {
    request.discard();
    if (stream == null && rule.target().admitsTransactions()) {
      HeaderTranslation.copyVerdict(trailers, head);
    }
    if (!status.isOk()) {
      fail(status, trailers);
    } else if (stream != null) {
      stream.complete();
    } else if (response == null) {
      fail(Status.INTERNAL.withDescription("the service has sent no response"), trailers);
    } else if (WITHOUT_BODY.contains(head.status().toString())) {
      exchange.headers(head, true);
    } else {
      if (!response.type().isEmpty()) {
        head.set(HttpHeaderNames.CONTENT_TYPE, response.type());
      }
      exchange.respond(head, response.data().toByteArray());
    }
  }

  private void fail(Status status, Metadata trailers) {
    if (stream != null && stream.hasBegun()) {
      exchange.endsWith(status.getCode());
      stream.fail(JsonError.json(JsonError.of(status, trailers), rule.json()));
      return;
    }
    cancel();
    // An error keeps the status of its gRPC code, unless the service has chosen another error.
    String chosen = Objects.requireNonNullElse(trailers.get(STATUS), head.status().toString());
    JsonError.send(
        exchange,
        head.add(HeaderTranslation.toHeaders(trailers)),
        chosen.matches("[45]\\d\\d") && status.getCause() == null
            ? status.withCause(new HttpRefusal(Integer.parseInt(chosen)))
            : status,
        trailers,
        rule.json());
  }

  @Override
  public void cancel() {
    request.discard();
    if (stream != null) {
      stream.stop();
    }
  }

  @Override
  public boolean prepareInterruption() {
    return stream != null && stream.beginNow();
  }
}
