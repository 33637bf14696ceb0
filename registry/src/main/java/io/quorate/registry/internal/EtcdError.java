package io.quorate.registry.internal;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.util.Set;
import javax.net.ssl.SSLHandshakeException;

/**
 * The meaning of a failed request, by {@code rpctypes/error.go} of etcd 3.4 to 3.6. The message
 * identifies an error, as in etcd's own client: codes differ between versions, and grpc-proxy drops
 * them.
 *
 * <p>The errors were checked against the sources of etcd 3.4.45, 3.5.33 and 3.6.14. The tests run
 * on 3.4.23; 3.6 has not been run.
 */
public enum EtcdError {
  /** An ordinary result, such as an expired lease or a compacted revision. */
  RESULT,
  /** The request or its user is at fault, so every member would refuse it. */
  REFUSED,
  /** The member responds, but cannot serve until a leader has been elected. */
  NO_LEADER,
  /** The member cannot serve until it is promoted. */
  LEARNER,
  /** The member has not responded in time. */
  TIMEOUT,
  /** Any other failure, for which another member is tried. */
  UNAVAILABLE;

  /** Starts the description of a request's timeout. */
  static final String NO_RESPONSE = "no response within ";

  private static final String PREFIX = "etcdserver: ";

  /** The errors that a member returns before it proposes a request. */
  private static final Set<String> WITHOUT_EFFECT =
      Set.of("no leader", "rpc not supported for learner", "not capable", "too many requests");

  /** The failure of a request for which no member was available. */
  static final class NotSent extends StatusRuntimeException {
    private static final long serialVersionUID = 1;

    NotSent(Status status) {
      super(status);
    }
  }

  static EtcdError of(Status status) {
    if (String.valueOf(status.getDescription()).startsWith(NO_RESPONSE)) {
      return TIMEOUT;
    }
    String message = message(status);
    return switch (message) {
      case "requested lease not found",
          "lease already exists",
          "mvcc: required revision has been compacted",
          "mvcc: required revision is a future revision" ->
          RESULT;
      case "rpc not supported for learner" -> LEARNER;
      case "not capable", "not leader" -> NO_LEADER;
      case "too many requests" -> UNAVAILABLE;
      default ->
          switch (status.getCode()) {
            case INVALID_ARGUMENT,
                PERMISSION_DENIED,
                UNAUTHENTICATED,
                RESOURCE_EXHAUSTED,
                OUT_OF_RANGE ->
                REFUSED;
            case UNAVAILABLE, CANCELLED, DEADLINE_EXCEEDED, INTERNAL, UNKNOWN ->
                message.isEmpty() ? UNAVAILABLE : NO_LEADER;
            default -> UNAVAILABLE;
          };
    };
  }

  /** Returns etcd's message, which is empty for an error of the transport. */
  static String message(Status status) {
    String text = String.valueOf(status.getDescription());
    return text.startsWith(PREFIX) ? text.substring(PREFIX.length()) : "";
  }

  boolean isMemberFault() {
    return this != RESULT && this != REFUSED;
  }

  /** Returns whether the failure is one that an election causes and ends. */
  boolean isTransient() {
    return this == NO_LEADER || this == TIMEOUT;
  }

  /** Returns whether a failed request may still be on its way into etcd's log. */
  public static boolean mayTakeEffectLater(Throwable failed) {
    return of(Status.fromThrowable(failed)).isMemberFault() && !hadNoEffect(failed);
  }

  /** Returns whether a failed request has certainly not reached etcd's log. */
  public static boolean hadNoEffect(Throwable failed) {
    Status status = Status.fromThrowable(failed);
    Throwable cause = status.getCause();
    return failed instanceof NotSent
        || failed.getCause() instanceof NotSent
        || WITHOUT_EFFECT.contains(message(status))
        || cause instanceof ConnectException
        || cause instanceof NoRouteToHostException
        || cause instanceof UnknownHostException
        || cause instanceof SSLHandshakeException;
  }
}
