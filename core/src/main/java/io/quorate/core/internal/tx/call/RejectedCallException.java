package io.quorate.core.internal.tx.call;

import io.quorate.core.tx.Receipt;
import io.quorate.core.tx.Verdict;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Reports that a barrier has not run a call's work, and that the branch's row is no result for that
 * call either. It is no case of {@code BarrierResult}, over which applications switch exhaustively.
 */
public sealed class RejectedCallException extends SQLException permits UnfinishedWorkException {
  private static final long serialVersionUID = 1;

  private final String reason;

  /** Creates a rejection whose verdict has this cause. */
  public RejectedCallException(String reason) {
    super(Failure.detail(reason));
    this.reason = reason;
  }

  /** Returns the verdict for the coordinator. */
  public Verdict.Unknown verdict() {
    return new Verdict.Unknown(reason);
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
        .find(each ->
            each instanceof RejectedCallException call && !Failure.of(call.reason).allowsRetry())
        .map(rejected -> ((RejectedCallException) rejected).verdict())
        .orElse(ordinary);
  }
}
