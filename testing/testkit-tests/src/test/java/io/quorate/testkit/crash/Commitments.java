package io.quorate.testkit.crash;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.commitment.BranchPlan;
import io.quorate.core.tx.commitment.Commitment;
import io.quorate.core.tx.commitment.Opening;
import io.quorate.core.tx.commitment.Participants;
import io.quorate.core.tx.commitment.Registration;
import io.quorate.core.tx.commitment.Terms;
import io.quorate.core.tx.machine.ProtocolId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Atomic commitment among the engine's own participants. */
public final class Commitments {
  private static final Participants ANY =
      new Participants() {
        private final Retry retry =
            Retry.exponential(Duration.ofMillis(50), Duration.ofSeconds(1)).attempts(3);

        @Override
        public Terms terms(String participant) {
          return new Terms(Duration.ofSeconds(1), retry, retry.attempts(30));
        }

        @Override
        public Verdict perform(BranchRef ref, BranchPlan branch, byte @Nullable [] held) {
          throw new IllegalStateException("the engine's own participants are asked");
        }
      };

  private Commitments() {}

  private static List<BranchPlan> plans(int branches) {
    List<BranchPlan> plans = new ArrayList<>();
    for (int i = 1; i <= branches; i++) {
      plans.add(new BranchPlan("branch-" + i, "any", new byte[] {(byte) i}));
    }
    return plans;
  }

  private static CrashPoints of(Registration registered, Opening opening) {
    var protocol = Commitment.protocol(new ProtocolId("tcc", "transaction", 1), registered, ANY);
    CrashPoints points = CrashPoints.of(protocol, opening.encode());
    return registered == Registration.LAZY ? points.inquiring() : points;
  }

  /** So many branches, all known when it begins. */
  public static CrashPoints of(int branches, @Nullable Duration timeout, Registration registered) {
    return of(registered, new Opening(timeout, plans(branches), true));
  }

  /** So many branches whose holding together is the decision. */
  public static CrashPoints staged(int branches) {
    return of(Registration.LAZY, Opening.staged(plans(branches)));
  }
}
