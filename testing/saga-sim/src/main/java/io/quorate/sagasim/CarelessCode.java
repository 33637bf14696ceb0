package io.quorate.sagasim;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Verdict;

/**
 * The code of a step or TCC participant that misreports the verdict of its barrier, in the seeds
 * with {@link Variations#dropsVerdicts}. The coordinator has seen that verdict, so the outcome must
 * be right without any option.
 */
record CarelessCode(EventLoop events, Scenario scenario) {
  /** Returns what the code reports, given its barrier's verdict and the result of a success. */
  Verdict report(BranchRef ref, Verdict verdict, byte[] result) {
    if (!scenario.variations().dropsVerdicts()) {
      return verdict;
    }
    if (!(verdict instanceof Verdict.Ok) && events.random.chance(0.5)) {
      events.note("client", Occurrence.VERDICT_DROPPED, ref.key());
      return new Verdict.Ok(result);
    }
    if (verdict instanceof Verdict.Ok && ref.phase() == Phase.TRY && events.fails(0.01)) {
      events.note("client", Occurrence.REFUSED_AFTER_CHANGE, ref.key());
      return new Verdict.No("changed its mind");
    }
    return verdict;
  }
}
