package io.quorate.gateway.internal.status;

import com.google.rpc.Code;

/** Maps gRPC status codes to HTTP status codes, as documented in {@code google/rpc/code.proto}. */
public final class HttpStatusCode {
  private HttpStatusCode() {}

  /** Returns the HTTP status for a gRPC code, or 500 for an unrecognized one. */
  public static int of(Code code) {
    return switch (code) {
      case OK -> 200;
      case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
      case UNAUTHENTICATED -> 401;
      case PERMISSION_DENIED -> 403;
      case NOT_FOUND -> 404;
      case ALREADY_EXISTS, ABORTED -> 409;
      case RESOURCE_EXHAUSTED -> 429;
      case CANCELLED -> 499;
      case UNKNOWN, INTERNAL, DATA_LOSS, UNRECOGNIZED -> 500;
      case UNIMPLEMENTED -> 501;
      case UNAVAILABLE -> 503;
      case DEADLINE_EXCEEDED -> 504;
    };
  }
}
