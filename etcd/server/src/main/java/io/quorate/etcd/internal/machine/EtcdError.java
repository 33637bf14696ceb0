package io.quorate.etcd.internal.machine;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/**
 * The errors with which etcd rejects a request. The messages must match etcd's exactly, because
 * clients identify an error by its text.
 */
public enum EtcdError {
  EMPTY_KEY(1, Status.Code.INVALID_ARGUMENT, "key is not provided"),
  KEY_NOT_FOUND(2, Status.Code.INVALID_ARGUMENT, "key not found"),
  VALUE_PROVIDED(3, Status.Code.INVALID_ARGUMENT, "value is provided"),
  LEASE_PROVIDED(4, Status.Code.INVALID_ARGUMENT, "lease is provided"),
  TOO_MANY_OPERATIONS(5, Status.Code.INVALID_ARGUMENT, "too many operations in txn request"),
  DUPLICATE_KEY(6, Status.Code.INVALID_ARGUMENT, "duplicate key given in txn request"),
  REQUEST_TOO_LARGE(7, Status.Code.INVALID_ARGUMENT, "request is too large"),
  COMPACTED(8, Status.Code.OUT_OF_RANGE, "mvcc: required revision has been compacted"),
  FUTURE_REVISION(9, Status.Code.OUT_OF_RANGE, "mvcc: required revision is a future revision"),
  NO_SPACE(10, Status.Code.RESOURCE_EXHAUSTED, "mvcc: database space exceeded"),
  LEASE_NOT_FOUND(11, Status.Code.NOT_FOUND, "requested lease not found"),
  LEASE_EXISTS(12, Status.Code.FAILED_PRECONDITION, "lease already exists"),
  LEASE_TTL_TOO_LARGE(13, Status.Code.OUT_OF_RANGE, "too large lease TTL"),
  NO_LEADER(14, Status.Code.UNAVAILABLE, "no leader"),
  NOT_LEADER(15, Status.Code.FAILED_PRECONDITION, "not leader"),
  TIMEOUT(16, Status.Code.UNAVAILABLE, "request timed out"),
  STOPPED(17, Status.Code.UNAVAILABLE, "server stopped"),
  TOO_MANY_REQUESTS(18, Status.Code.RESOURCE_EXHAUSTED, "too many requests"),
  LEADER_CHANGED(19, Status.Code.UNAVAILABLE, "leader changed"),
  BAD_LEADER_TRANSFEREE(20, Status.Code.FAILED_PRECONDITION, "bad leader transferee"),
  INVALID_SORT_OPTION(21, Status.Code.INVALID_ARGUMENT, "invalid sort option");

  /** Identifies the error in results sent between nodes, so it must never change. */
  private final int number;

  private final Status.Code code;
  private final String text;

  EtcdError(int number, Status.Code code, String text) {
    this.number = number;
    this.code = code;
    this.text = "etcdserver: " + text;
  }

  int number() {
    return number;
  }

  static EtcdError of(int number) {
    for (EtcdError each : values()) {
      if (each.number == number) {
        return each;
      }
    }
    throw new IllegalArgumentException(
        "the result contains error number %d, which this release does not support"
            .formatted(number));
  }

  /** Returns the gRPC exception that reports this error to a client. */
  public StatusRuntimeException exception() {
    return code.toStatus().withDescription(text).asRuntimeException();
  }

  /** Thrown when a request fails with an {@link EtcdError}. */
  public static final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final EtcdError why;

    Refused(EtcdError why) {
      super(why.text, null, false, false);
      this.why = why;
    }

    /** Returns the error. */
    public EtcdError why() {
      return why;
    }
  }

  /** Returns an exception that rejects a request with this error. */
  public Refused refused() {
    return new Refused(this);
  }
}
