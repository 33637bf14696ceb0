package io.quorate.raft.internal.telemetry;

import io.opentelemetry.api.common.Attributes;

/**
 * The attributes and counters with which a group appears in the metrics.
 *
 * @param attributes identify the node and the group
 * @param own whether the series belongs to a single group. To limit metric cardinality, all groups
 *     beyond a fixed number share one series
 */
record Series(
    Attributes attributes, boolean own, OutcomeCounters proposals, OutcomeCounters reads) {

  /** Selects the next proposal and the next read for timing. */
  void tick() {
    proposals.tick();
    reads.tick();
  }
}
