package io.quorate.compatibility.stored.transactions;

import io.quorate.core.tx.BranchRef;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/** Records the calls to participants. */
final class CallRecorder {
  private final Set<String> received = new ConcurrentSkipListSet<>();

  void called(BranchRef ref, Object payload) {
    received.add(
        "%s %s %s key=%s began=%s with %s"
            .formatted(
                ref.tx().value(), ref.branch(), ref.phase(), ref.key(), ref.startedAt(), payload));
  }

  /** Returns the distinct calls, sorted. */
  Set<String> received() {
    return received;
  }
}
