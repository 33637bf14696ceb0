package io.quorate.raft.internal.telemetry;

import io.opentelemetry.api.common.Attributes;

/**
 * The attributes and counters with which a group appears in the metrics.
 *
 * @param attributes the node and the group
 * @param own whether it belongs to a single group; if not, it is shared by all groups beyond the
 *     limit of series
 */
record Series(
    Attributes attributes, boolean own, OutcomeCounters proposals, OutcomeCounters reads) {

  /** Selects the next proposal and the next read for timing. */
  void tick() {
    proposals.tick();
    reads.tick();
  }
}
