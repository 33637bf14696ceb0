package io.quorate.gateway.internal.call;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/**
 * Carries an HTTP status code as the cause of a gRPC status, where HTTP has the more specific code.
 */
final class HttpRefusal extends RuntimeException {
  private static final long serialVersionUID = 1;

  final int httpStatus;

  HttpRefusal(int httpStatus) {
    super(null, null, false, false);
    this.httpStatus = httpStatus;
  }

  static StatusRuntimeException of(int httpStatus, Status status, String why) {
    return status.withDescription(why).withCause(new HttpRefusal(httpStatus)).asRuntimeException();
  }
}
