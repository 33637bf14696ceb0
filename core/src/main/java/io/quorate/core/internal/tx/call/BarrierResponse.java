package io.quorate.core.internal.tx.call;

import io.quorate.core.tx.Receipt;
import io.quorate.core.tx.Verdict;
import java.util.List;
import java.util.Optional;

/** The combined response of the barriers that an attempt has called. */
public enum BarrierResponse {
  /** A barrier has committed the work, or may have. */
  MAY_HAVE_APPLIED,
  /** A call was not decided, as with a 425 or 429. That says nothing about an earlier call. */
  TURNED_AWAY,
  /** The barriers have responded, and hold no work. */
  NO_WORK;

  /** Returns the response to these calls, or an empty value if there are none. */
  static Optional<BarrierResponse> of(List<Exchange> calls) {
    if (calls.isEmpty()) {
      return Optional.empty();
    }
    if (calls.stream().anyMatch(call -> call.receipt() == Receipt.APPLIED || call.isUnanswered())) {
      return Optional.of(MAY_HAVE_APPLIED);
    }
    boolean isUndecided =
        Exchange.latestChanges(calls).stream()
            .map(Exchange::verdict)
            .anyMatch(it -> it instanceof Verdict.Unknown || it instanceof Verdict.Ongoing);
    return Optional.of(isUndecided ? TURNED_AWAY : NO_WORK);
  }
}
