package io.quorate.resilience;

import org.jspecify.annotations.Nullable;

/** Records the metrics of a policy. Thread-safe. */
interface CallReports {

  /**
   * Records an attempt that has ended.
   *
   * @param failure null if it succeeded
   */
  void ended(long latencyNanos, @Nullable Throwable failure);

  /** Counts a rejected call. */
  void refused(CallRefusedException.Reason reason);

  /** Counts a retry or a hedge. */
  void retried();

  /** Unregisters the metrics. */
  void close();

  /** Returns the {@code error.type} of a failure, which has a low cardinality. */
  static String name(Throwable failure) {
    if (failure instanceof FailedResultException failed && failed.httpStatus() != 0) {
      return Integer.toString(failed.httpStatus());
    }
    var status = Failures.status(failure);
    return status == null ? failure.getClass().getName() : status.getCode().name();
  }
}
