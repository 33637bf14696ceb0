package io.quorate.gateway.internal.call;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import com.google.rpc.BadRequest;
import com.google.rpc.Code;
import com.google.rpc.RetryInfo;
import com.google.rpc.Status;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2Headers;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.Head;
import io.quorate.gateway.internal.json.InvalidRequestException;
import io.quorate.gateway.internal.json.JsonSettings;
import io.quorate.gateway.internal.status.HttpStatusCode;
import java.util.Optional;

/** Errors as {@code google.rpc.Status} in JSON. */
final class JsonError {
  private static final JsonFormat.Printer PLAIN = JsonSettings.defaults().printer();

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

  /** The error with its details, unless those are of another error or cannot be read. */
  static Status of(io.grpc.Status status, Metadata trailers) {
    try {
      return StatusProto.fromStatusAndTrailers(status, trailers);
    } catch (IllegalArgumentException e) {
      return StatusProto.fromStatusAndTrailers(status, null);
    }
  }

  /** Details of types that the printer does not know are left out. */
  static String json(Status status, JsonFormat.Printer printer) {
    try {
      return printer.print(status);
    } catch (InvalidProtocolBufferException e) {
      Status.Builder known = status.toBuilder().clearDetails();
      status.getDetailsList().stream()
          .filter(detail -> isKnown(detail, printer))
          .forEach(known::addDetails);
      try {
        return printer.print(known);
      } catch (InvalidProtocolBufferException impossible) {
        throw new IllegalStateException(impossible);
      }
    }
  }

  private static boolean isKnown(Any detail, JsonFormat.Printer printer) {
    try {
      return !printer.print(detail).isEmpty();
    } catch (InvalidProtocolBufferException e) {
      return false;
    }
  }

  /** Sends an error as the whole response. */
  static void send(
      Exchange exchange,
      Http2Headers head,
      io.grpc.Status status,
      Metadata trailers,
      JsonFormat.Printer printer) {
    Status error = of(status, trailers);
    retryAfter(error).ifPresent(seconds -> head.set("retry-after", Long.toString(seconds)));
    int httpStatus =
        status.getCause() instanceof HttpRefusal refusal
            ? refusal.httpStatus
            : HttpStatusCode.of(Code.forNumber(error.getCode()));
    send(exchange, httpStatus, head, json(error, printer));
  }

  private static void send(Exchange exchange, int httpStatus, Http2Headers head, String json) {
    ByteString body = ByteString.copyFromUtf8(json);
    head.status(Integer.toString(httpStatus));
    head.set("content-type", "application/json");
    head.set("content-length", Integer.toString(body.size()));
    exchange.headers(head, false);
    exchange.data(Unpooled.wrappedBuffer(body.asReadOnlyByteBuffer()), true);
  }

  static void send(Exchange exchange, int httpStatus, Code code, String message) {
    send(exchange, httpStatus, Head.empty(), code, message);
  }

  static void send(
      Exchange exchange, int httpStatus, Http2Headers head, Code code, String message) {
    Status error = Status.newBuilder().setCode(code.getNumber()).setMessage(message).build();
    send(exchange, httpStatus, head, json(error, PLAIN));
  }

  private static Optional<Long> retryAfter(Status error) {
    return error.getDetailsList().stream()
        .filter(detail -> detail.is(RetryInfo.class))
        .findFirst()
        .map(
            detail -> {
              try {
                Duration delay = detail.unpack(RetryInfo.class).getRetryDelay();
                return delay.getSeconds() + (delay.getNanos() > 0 ? 1 : 0);
              } catch (InvalidProtocolBufferException e) {
                return null;
              }
            });
  }
}
