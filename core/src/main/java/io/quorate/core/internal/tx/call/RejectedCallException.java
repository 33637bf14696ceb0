package io.quorate.core.internal.tx.call;

import io.quorate.core.tx.Receipt;
import io.quorate.core.tx.Verdict;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Reports that a barrier has not run a call's work, and that the branch's row is no result for that
 * call either. It is an exception because the released {@code BarrierResult} cannot gain a case.
 */
public sealed class RejectedCallException extends SQLException permits UnfinishedWorkException {
  private static final long serialVersionUID = 1;

  private final transient Failure failure;

  public RejectedCallException(Failure failure) {
    super(failure.detail());
    this.failure = failure;
  }

  /** Returns the verdict for the coordinator. */
  public Verdict.Unknown verdict() {
    return failure.toVerdict();
  }

  /** Returns the receipt of the call, or {@code null} if its effect is unknown. */
  public @Nullable Receipt receipt() {
    return Receipt.ROLLED_BACK;
  }

  /**
   * Returns the verdict of a failure in application code that has called {@code Barrier.run} or
   * {@code decide}. A rejection that allows no retry stays one, even inside another exception.
   */
  public static Verdict.Unknown verdictOr(Verdict.Unknown ordinary, Throwable thrown) {
    return new Ending.Threw(thrown, false)
        .find(each -> each instanceof RejectedCallException call && !call.failure.allowsRetry())
        .map(rejected -> ((RejectedCallException) rejected).verdict())
        .orElse(ordinary);
  }
}
