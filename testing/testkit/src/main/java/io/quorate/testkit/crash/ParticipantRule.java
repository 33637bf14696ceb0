package io.quorate.testkit.crash;

import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.machine.Call;
import java.util.function.Supplier;

/**
 * How a participant handles a call: what it stores, whether its work runs, and what it answers. One
 * object serves all participants of one run.
 */
interface ParticipantRule {

  /**
   * @param business the work itself, in the same local transaction as what the rule remembers:
   *     where it does not answer Ok, the rule remembers nothing of it
   */
  Verdict receive(Call call, Supplier<Verdict> business);
}
