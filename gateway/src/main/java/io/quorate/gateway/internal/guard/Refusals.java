package io.quorate.gateway.internal.guard;

import com.google.protobuf.Any;
import com.google.protobuf.util.Durations;
import com.google.rpc.Code;
import com.google.rpc.RetryInfo;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.time.Duration;
import java.util.List;

/** The errors for rejected calls, with the challenges of RFC 6750 §3. */
final class Refusals {
  private Refusals() {}

  /** The request has no bearer token, so the challenge has no error code. */
  static StatusRuntimeException unauthenticated(String why) {
    return challenge(Status.UNAUTHENTICATED, why, "Bearer");
  }

  static StatusRuntimeException invalidToken(String why) {
    return challenge(Status.UNAUTHENTICATED, "token: " + why, "Bearer error=\"invalid_token\"");
  }

  static StatusRuntimeException insufficientScope(List<String> required) {
    String scopes = String.join(" ", required);
    return challenge(
        Status.PERMISSION_DENIED,
        "insufficient scopes; this request requires " + scopes,
        "Bearer error=\"insufficient_scope\", scope=\"" + scopes + "\"");
  }

  private static StatusRuntimeException challenge(Status status, String why, String challenge) {
    Metadata trailers = new Metadata();
    trailers.put(AccessControl.CHALLENGE, challenge);
    return status.withDescription(why).asRuntimeException(trailers);
  }

  /** The call may succeed after a delay, which HTTP clients get as {@code Retry-After}. */
  static StatusRuntimeException retryAfter(Code code, String why, Duration delay) {
    RetryInfo retry =
        RetryInfo.newBuilder().setRetryDelay(Durations.fromNanos(delay.toNanos())).build();
    return StatusProto.toStatusRuntimeException(
        com.google.rpc.Status.newBuilder()
            .setCode(code.getNumber())
            .setMessage(why)
            .addDetails(Any.pack(retry))
            .build());
  }
}
