package io.quorate.gateway.internal.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.grpc.Status;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.Http2Headers;

/** The ways in which a request can break the rules of HTTP or the limits of the server. */
public enum Violation {
  MALFORMED(
      400,
      Status.Code.INVALID_ARGUMENT,
      "the request is malformed; send valid HTTP with one host and unambiguous framing"),
  MALFORMED_BODY(
      400, Status.Code.INVALID_ARGUMENT, "the body is malformed: invalid chunked encoding"),
  LINE_TOO_LONG(
      414,
      Status.Code.RESOURCE_EXHAUSTED,
      "the request line is too long for the gateway's limits.headers setting"),
  HEADERS_TOO_LARGE(
      431,
      Status.Code.RESOURCE_EXHAUSTED,
      "the headers are too large for the gateway's limits.headers setting"),
  UNKNOWN_CODING(
      501, Status.Code.UNIMPLEMENTED, "transfer-encoding: not supported (expected: chunked)");

  private final int httpStatus;
  private final Status.Code code;
  private final String message;

  Violation(int httpStatus, Status.Code code, String message) {
    this.httpStatus = httpStatus;
    this.code = code;
    this.message = message;
  }

  /** Returns a handler that rejects the requests with a violation, and passes the others on. */
  public static Exchange.Handler rejectBefore(Exchange.Handler next) {
    return exchange -> {
      Violation violation = exchange.violation;
      if (violation == null) {
        return next.handle(exchange);
      }
      violation.sendTo(exchange);
      return Exchange.Listener.ANSWERED;
    };
  }

  void sendTo(Exchange exchange) {
    Http2Headers head = Head.empty();
    if (exchange.isGrpc()) {
      exchange.endsWith(code);
      head.status(Head.OK).set(HttpHeaderNames.CONTENT_TYPE, "application/grpc");
      exchange.headers(head.setInt("grpc-status", code.value()).set("grpc-message", message), true);
    } else {
      head.status(Integer.toString(httpStatus))
          .set(HttpHeaderNames.CONTENT_TYPE, "application/json");
      exchange.respond(
          head,
          "{\"code\":%s,\"message\":\"%s\"}".formatted(code.value(), message).getBytes(US_ASCII));
    }
  }
}
