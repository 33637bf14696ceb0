package io.quorate.core.internal.tx.admin;

import io.quorate.core.internal.tx.protocol.Protocols;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.runtime.CoordinatorStoppedException;
import io.quorate.core.tx.runtime.OverloadedException;

/**
 * The failure of an operator's request, with the HTTP status by which the HTTP API, the console and
 * the actuator report it.
 */
public final class AdminException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int status;

  /** Creates the rejection of a request. The message is shown to the operator. */
  public AdminException(int status, String message) {
    super(message, null, false, false);
    this.status = status;
  }

  /** Returns the failure for a transaction that is not in the log, or is of another kind. */
  public static AdminException unknown(TxId tx) {
    return new AdminException(404, String.valueOf(Protocols.unknown(tx).getMessage()));
  }

  /** Classifies anything that the parsing or execution of a request has thrown. */
  public static AdminException of(Throwable failure) {
    return failure instanceof AdminException classified
        ? classified
        : new AdminException(statusOf(failure), String.valueOf(failure.getMessage()));
  }

  private static int statusOf(Throwable failure) {
    return switch (failure) {
      case CoordinatorStoppedException stopped -> 503;
      case LogUnavailableException unavailable -> 503;
      case IndeterminateException unknown -> 503;
      case OverloadedException overloaded -> 503;
      case IllegalArgumentException malformed -> 400;
      case IllegalStateException wrongState -> 409;
      default -> 500;
    };
  }

  /** Returns the HTTP status, which is 500 for an unexpected failure. */
  public int status() {
    return status;
  }

  /** Returns the message, which is never null. */
  public String reason() {
    return String.valueOf(getMessage());
  }
}
