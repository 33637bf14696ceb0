package io.quorate.sagasoak;

import io.quorate.harness.Release;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A part of the soak test, with its own database and audit.
 *
 * @param initial the release on which the instances start
 * @param shares whether that release runs as equal replicas rather than with standbys
 * @param length the duration of the load
 */
record Round(Release initial, boolean shares, Duration length) {
  /** The approximate duration of an upgrade, a rollback and a second upgrade. */
  static final Duration FULL = Duration.ofSeconds(150);

  /**
   * Plans two rounds if both fit into {@code total}, and otherwise one of them. One upgrades from
   * equal replicas ({@code SagaCoordinator.share}), and the other from an active coordinator with
   * standbys ({@code SagaCoordinator.join}). If only one fits, the seed selects it.
   *
   * @param earlier the release to upgrade from, or null for a single round without an upgrade
   */
  static List<Round> plan(@Nullable Release earlier, Duration total, long seed) {
    if (earlier == null) {
      return List.of(new Round(Release.current(), true, total));
    }
    Duration half = total.dividedBy(2);
    return half.compareTo(FULL) >= 0
        ? List.of(new Round(earlier, true, half), new Round(earlier, false, half))
        : List.of(new Round(earlier, seed % 2 == 0, total));
  }

  boolean upgrades() {
    return !initial.equals(Release.current());
  }

  String mode() {
    return shares ? "share" : "join";
  }
}
