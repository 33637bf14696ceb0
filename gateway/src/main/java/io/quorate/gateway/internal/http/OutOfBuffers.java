package io.quorate.gateway.internal.http;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** The failure of a request for lack of memory. */
public final class OutOfBuffers extends StatusRuntimeException {
  private static final long serialVersionUID = 1;
  private final String reason;

  /** Creates the error for a request that the client may repeat. */
  public OutOfBuffers(String reason) {
    super(Status.UNAVAILABLE.withDescription(reason + "; retry later"));
    this.reason = reason;
  }

  /**
   * Returns the error for the client, which invites a retry only if the request has changed
   * nothing.
   */
  public StatusRuntimeException forClient(Exchange exchange, boolean isSent) {
    return isSent && !exchange.isReadOnly()
        ? Status.INTERNAL
            .withDescription(reason + "; the service may have executed the request")
            .asRuntimeException()
        : this;
  }
}
