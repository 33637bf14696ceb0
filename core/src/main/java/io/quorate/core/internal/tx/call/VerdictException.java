package io.quorate.core.internal.tx.call;

import io.quorate.core.tx.Verdict;
import org.jspecify.annotations.Nullable;

/**
 * Carries a participant's verdict from a client interceptor to the coordinator. It is an exception
 * because it has to pass through application code that does not return a {@link Verdict}.
 */
public final class VerdictException extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final int CAUSES_MAX = 10;

  private final transient Verdict verdict;

  public VerdictException(Verdict verdict, @Nullable Throwable cause) {
    super(verdict.toString(), cause, true, false);
    this.verdict = verdict;
  }

  /** Returns the verdict that an exception or one of its causes carries, or else an unknown one. */
  public static Verdict toVerdict(Throwable thrown) {
    Throwable each = thrown;
    for (int depth = 0; each != null && depth < CAUSES_MAX; depth++, each = each.getCause()) {
      if (each instanceof VerdictException carrier) {
        return carrier.verdict;
      }
    }
    return RejectedCallException.verdictOr(Verdict.Unknown.of(thrown), thrown);
  }
}
