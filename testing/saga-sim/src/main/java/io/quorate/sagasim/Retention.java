package io.quorate.sagasim;

import io.quorate.core.internal.tx.console.Timeline;
import io.quorate.core.internal.tx.console.TimelineEvent;
import io.quorate.core.internal.tx.console.TimelineEvent.EventType;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Computes when a saga's call became due, for {@link Invariant#RETENTION}. A barrier must measure a
 * call's age from that time, so that a saga can wait for longer than the barrier retains its rows.
 */
final class Retention {
  private Retention() {}

  /** Returns the earliest time at which a call can have become due, according to the history. */
  static Instant dueSince(Timeline timeline, BranchRef ref) {
    String step = Release.baseName(ref.branch());
    if (ref.phase() == Phase.CANCEL && isDoneByParticipant(timeline, step)) {
      return latest(timeline, event -> event.type() == EventType.ROLLBACK);
    }
    Set<String> prerequisites = new HashSet<>();
    timeline.nodes().stream()
        .filter(node -> Release.baseName(node.name()).equals(step))
        .forEach(node -> prerequisites.addAll(SagaEffects.baseNames(node.after())));
    return latest(
        timeline,
        event ->
            event.type() == EventType.DONE
                && prerequisites.contains(Release.baseName(event.step())));
  }

  /**
   * Returns whether the participant is known to have executed the step. A step that was ever parked
   * does not count, because it may have bypassed the barrier. Neither does one that an operator has
   * completed, which is possible while it is still being retried.
   */
  private static boolean isDoneByParticipant(Timeline timeline, String step) {
    List<TimelineEvent> own =
        timeline.events().stream()
            .filter(event -> Release.baseName(event.step()).equals(step))
            .toList();
    return own.stream().anyMatch(event -> event.type() == EventType.DONE)
        && own.stream().noneMatch(event -> event.type() == EventType.TAKE_AS_DONE)
        && own.stream()
            .noneMatch(event -> event.type() == EventType.PARKED && event.phase() == Phase.TRY);
  }

  private static Instant latest(Timeline timeline, Predicate<TimelineEvent> filter) {
    return timeline.events().reversed().stream()
        .filter(filter)
        .findFirst()
        .map(TimelineEvent::at)
        .orElse(Instant.MIN);
  }
}
