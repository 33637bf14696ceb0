package io.quorate.sagasoak;

import io.quorate.harness.Release;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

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
   * standbys ({@code SagaCoordinator.join}). The seed selects among the releases that support each
   * mode.
   */
  static List<Round> plan(List<Release> sharing, List<Release> joining, Duration total, long seed) {
    if (joining.isEmpty()) {
      return List.of(new Round(Release.current(), true, total));
    }
    Duration half = total.dividedBy(2);
    if (!sharing.isEmpty() && half.compareTo(FULL) >= 0) {
      return List.of(
          new Round(select(sharing, seed), true, half),
          new Round(select(joining, seed), false, half));
    }
    List<Round> candidates = new ArrayList<>();
    sharing.forEach(release -> candidates.add(new Round(release, true, total)));
    joining.forEach(release -> candidates.add(new Round(release, false, total)));
    return List.of(select(candidates, seed));
  }

  private static <T> T select(List<T> values, long seed) {
    return values.get(Math.floorMod(seed, values.size()));
  }

  boolean upgrades() {
    return !initial.equals(Release.current());
  }

  String mode() {
    return shares ? "share" : "join";
  }
}
