package io.quorate.tcc;

import static io.quorate.testsupport.Await.await;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.commitment.Terms;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A participant whose confirm fails, and is repeated almost immediately, until it is repaired. */
final class Outage {
  private static final Retry SOON = Retry.exponential(Duration.ofMillis(1), Duration.ofMillis(2));

  /** The failed confirms. */
  final List<BranchRef> calls = new CopyOnWriteArrayList<>();

  final Participant<String, String> stock =
      Participant.named("stock", String.class, String.class)
          .calls((ref, item) -> respond(ref))
          .on(new Terms(Duration.ofMinutes(1), Retry.never(), SOON));

  volatile boolean isRepaired;

  private Verdict respond(BranchRef ref) {
    if (ref.phase() == Phase.TRY || isRepaired) {
      return new Verdict.Ok(new byte[0]);
    }
    calls.add(ref);
    return new Verdict.Unknown("HTTP 503");
  }

  void awaitCalls(int count) {
    await().until(() -> calls.size() >= count);
  }
}
