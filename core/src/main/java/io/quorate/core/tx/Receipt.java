package io.quorate.core.tx;

import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.core.internal.tx.call.Exchange;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A participant's statement of what a call has done to its data. A guarded step counts as done only
 * on such a statement, so that a response from a proxy, a filter or a fallback cannot pass for
 * success.
 *
 * <p>The barrier issues receipts by itself. A receipt protects against mistakes, not against a
 * participant that lies.
 */
public enum Receipt {
  /** The work is committed, by this call or an earlier one with the same key. */
  APPLIED("applied"),
  /** The work was refused and has no effect. A refused action can never apply later. */
  REFUSED("refused"),
  /** A cancel found nothing to undo, because its action never applied here. */
  EMPTY("empty"),
  /** This call changed nothing. Another call with the same key may have applied, or still may. */
  ROLLED_BACK("rolled-back");

  private final String word;

  Receipt(String word) {
    this.word = word;
  }

  /**
   * Issues this receipt to the step, request or message that is being handled for {@code ref}, and
   * does nothing if there is none. Call it only after the database transaction has ended.
   *
   * @param ref the very object that the step or handler was given, rather than a copy
   */
  public void issue(BranchRef ref) {
    Attempt.begin(ref, Exchange.Request.local(this)).end(this, new Verdict.Ok(new byte[0]));
  }

  /**
   * Returns the value of the header {@code Tx-Receipt}, such as {@code applied order-7#pay/TRY}.
   */
  public String format(BranchRef ref) {
    return word + ' ' + ref.key();
  }

  /**
   * Parses the value of the header {@code Tx-Receipt}. The result is empty if the value is absent
   * or malformed, or has another key than {@code ref}.
   */
  public static Optional<Receipt> parse(@Nullable String value, BranchRef ref) {
    return value == null
        ? Optional.empty()
        : Arrays.stream(values()).filter(each -> each.format(ref).equals(value.strip())).findAny();
  }

  @Override
  public String toString() {
    return word;
  }
}
