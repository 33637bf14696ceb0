package io.quorate.registry.internal;

import io.grpc.Status;
import io.quorate.etcd.api.LeaseTimeToLiveRequest;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcd.api.RequestOp;
import io.quorate.etcd.api.TxnRequest;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;

/** Decides which failed requests may be sent again, to another member or on another connection. */
final class Failover {
  /** Starts the description of a request's timeout. */
  static final String NO_RESPONSE = "no response within ";

  private Failover() {}

  /** Returns whether the member is at fault, rather than the request. */
  static boolean isMemberFault(Status status) {
    return switch (status.getCode()) {
      case UNAVAILABLE, CANCELLED, DEADLINE_EXCEEDED, INTERNAL, UNKNOWN -> true;
      default -> false;
    };
  }

  /** Returns whether a member responds, but cannot serve until a leader has been elected. */
  static boolean isElection(Status status) {
    return isMemberFault(status)
        && String.valueOf(status.getDescription()).startsWith("etcdserver:");
  }

  static boolean isTimeout(Status status) {
    return String.valueOf(status.getDescription()).startsWith(NO_RESPONSE);
  }

  /** Returns whether the request changes nothing, or has certainly not reached etcd's log. */
  static boolean isRepeatable(Object request, Status status) {
    Throwable cause = status.getCause();
    return isRead(request)
        || "etcdserver: no leader".equals(status.getDescription())
        || cause instanceof ConnectException
        || cause instanceof NoRouteToHostException
        || cause instanceof UnknownHostException
        || cause instanceof SSLHandshakeException;
  }

  private static boolean isRead(Object request) {
    if (request instanceof TxnRequest txn) {
      return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
          .allMatch(RequestOp::hasRequestRange);
    }
    return request instanceof RangeRequest || request instanceof LeaseTimeToLiveRequest;
  }
}
