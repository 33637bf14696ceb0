package io.quorate.gateway.internal.call;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.BadRequest;
import com.google.rpc.Code;
import com.google.rpc.RetryInfo;
import com.google.rpc.Status;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.netty.handler.codec.http2.Http2Headers;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.Head;
import io.quorate.gateway.internal.json.InvalidRequestException;
import io.quorate.gateway.internal.json.JsonSettings;
import io.quorate.gateway.internal.json.ResponseWriter;
import io.quorate.gateway.internal.status.HttpStatusCode;
import java.util.Objects;
import java.util.Optional;

/** Writes error responses as {@code google.rpc.Status} in JSON. */
public final class JsonError {
  private static final JsonSettings DEFAULTS = JsonSettings.defaults();

  private JsonError() {}

  static StatusRuntimeException of(InvalidRequestException problem) {
    BadRequest details =
        BadRequest.newBuilder()
            .addFieldViolations(
                BadRequest.FieldViolation.newBuilder()
                    .setField(problem.field())
                    .setDescription(problem.getMessage()))
            .build();
    return StatusProto.toStatusRuntimeException(
        Status.newBuilder()
            .setCode(Code.INVALID_ARGUMENT_VALUE)
            .setMessage(problem.getMessage())
            .addDetails(Any.pack(details))
            .build());
  }

  /** Returns the error with its details, unless they are malformed or belong to another error. */
  static Status of(io.grpc.Status status, Metadata trailers) {
    try {
      return StatusProto.fromStatusAndTrailers(status, trailers);
    } catch (IllegalArgumentException e) {
      return StatusProto.fromStatusAndTrailers(status, null);
    }
  }

  static String json(Status status, JsonSettings settings) {
    return ResponseWriter.error(status, settings).toStringUtf8();
  }

  /** Sends an error as the whole response. */
  static void send(
      Exchange exchange,
      Http2Headers head,
      io.grpc.Status status,
      Metadata trailers,
      JsonSettings settings) {
    Status error = of(status, trailers);
    retryAfter(error).ifPresent(seconds -> head.set("retry-after", Long.toString(seconds)));
    int httpStatus =
        status.getCause() instanceof HttpRefusal refusal
            ? refusal.httpStatus
            : HttpStatusCode.of(Code.forNumber(error.getCode()));
    send(exchange, httpStatus, head, ResponseWriter.error(error, settings));
  }

  private static void send(Exchange exchange, int httpStatus, Http2Headers head, ByteString body) {
    head.status(Integer.toString(httpStatus));
    head.set("content-type", "application/json");
    exchange.respond(head, body.toByteArray());
  }

  /** Sends the response to a rejected request, with the exception's trailers as headers. */
  public static void send(Exchange exchange, StatusRuntimeException refusal) {
    Metadata trailers = Objects.requireNonNullElseGet(refusal.getTrailers(), Metadata::new);
    send(exchange, HeaderTranslation.toHeaders(trailers), refusal.getStatus(), trailers, DEFAULTS);
  }

  /** Sends an error of the gateway as the whole response. */
  public static void send(Exchange exchange, int httpStatus, Code code, String message) {
    send(exchange, httpStatus, Head.empty(), code, message);
  }

  static void send(
      Exchange exchange, int httpStatus, Http2Headers head, Code code, String message) {
    Status error = Status.newBuilder().setCode(code.getNumber()).setMessage(message).build();
    send(exchange, httpStatus, head, ResponseWriter.error(error, DEFAULTS));
  }

  private static Optional<Long> retryAfter(Status error) {
    return error.getDetailsList().stream()
        .filter(detail -> detail.is(RetryInfo.class))
        .findFirst()
        .map(detail -> {
          try {
            Duration delay = detail.unpack(RetryInfo.class).getRetryDelay();
            return delay.getSeconds() + (delay.getNanos() > 0 ? 1 : 0);
          } catch (InvalidProtocolBufferException e) {
            return null;
          }
        });
  }
}
