package com.example;

import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The whole progress of a rollout; the operator keeps nothing in memory.
 *
 * @param since null until the ConfigMap is known to match this phase
 * @param window the requests of all replicas in this phase
 * @param counters the last counters of each replica, by its address
 */
public record Status(
    Phase phase,
    int percent,
    @Nullable Instant since,
    Traffic window,
    Map<String, Traffic> counters,
    String message) {
  static final Status NEW = new Status(Phase.Pending, 0, null, Traffic.NONE, Map.of(), "");

  /** The phases, spelled as in the resource. */
  public enum Phase {
    Pending,
    Settling,
    Measuring,
    Promoting,
    Promoted,
    RollingBack,
    RolledBack;

    boolean isFinal() {
      return this == Promoted || this == RolledBack;
    }
  }

  /** Begins a phase with an empty window. */
  Status enter(Phase next, int nextPercent, String reason) {
    return new Status(next, nextPercent, null, Traffic.NONE, counters, reason);
  }

  Status withMessage(String text) {
    return new Status(phase, percent, since, window, counters, text);
  }
}
