package io.quorate.gateway.internal.call;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** The cause of a status for which HTTP has a more exact code than gRPC. */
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
