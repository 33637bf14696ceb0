package io.quorate.saga.scripts;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Verdict;
import java.util.List;

/** The client with which a step reaches its participant. */
interface Client {
  /** Who repeats a failed request within the attempt. */
  enum Resend {
    NOBODY,
    /** A loop or {@code Retryable} around the client, so that each request is recorded. */
    BY_A_LOOP,
    /** The starter's policy, which records only the last request. */
    BY_THE_POLICY,
    /** An SDK or a mesh. */
    UNSEEN
  }

  /** Sends a request, and returns or throws as the real client does. */
  Verdict call(BranchRef ref, Event event);

  /** Returns who may repeat a request with this event, beginning with nobody. */
  default List<Resend> resends(Event first) {
    return List.of(Resend.NOBODY, Resend.BY_A_LOOP);
  }

  /** Sends a request twice, and returns or throws as the real client does for the second. */
  default Verdict resend(BranchRef ref, Event first, Resend how, Event second) {
    try {
      call(ref, first);
    } catch (RuntimeException retried) {
      // The loop tries again.
    }
    return call(ref, second);
  }
}
