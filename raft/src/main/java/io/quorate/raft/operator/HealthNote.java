package io.quorate.raft.operator;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.core.tx.codec.Codec;
import io.quorate.raft.NodeHealth;

/**
 * The part of a node's {@link NodeHealth} that accompanies its report, in the text of the reply.
 */
record HealthNote(String identity, boolean hasForeignPeers, boolean isBehind, long stallMillis) {
  /** The default for a node whose older release sends no health details. */
  static final HealthNote NONE = new HealthNote("", false, false, 0);

  private static final Codec<HealthNote> JSON = Codec.json(HealthNote.class);

  static HealthNote of(NodeHealth health) {
    return new HealthNote(
        health.identity(),
        !health.foreignPeers().isEmpty(),
        health.isBehind(),
        health.stall().toMillis());
  }

  static HealthNote parse(String text) {
    return text.isEmpty() ? NONE : JSON.decode(text.getBytes(UTF_8));
  }

  String text() {
    return new String(JSON.encode(this), UTF_8);
  }

  /**
   * Returns whether the two nodes belong to unrelated groups, judging by the random identity that
   * each group is given, like a cluster id.
   */
  boolean isForeignTo(HealthNote other) {
    return (!identity.isEmpty() || hasForeignPeers)
        && !other.identity.isEmpty()
        && !identity.equals(other.identity);
  }
}
