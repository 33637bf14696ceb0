package io.quorate.testkit.crash;

import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.machine.Call;
import java.util.function.Supplier;

/**
 * The idempotency logic of a participant, which decides whether a call runs the business code and
 * what it returns. One instance serves all participants of a run.
 */
interface ParticipantRule {

  /**
   * Handles one delivery of a call.
   *
   * @param business the business code, which shares a local transaction with the rule's own state
   *     and has no effect unless it returns Ok
   */
  Verdict receive(Call call, Supplier<Verdict> business);
}
