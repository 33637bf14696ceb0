package io.quorate.raft.operator;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.core.tx.codec.Codec;
import io.quorate.raft.NodeHealth;
import io.quorate.raft.internal.replica.Replica;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The part of a node's {@link NodeHealth} that accompanies its report, in the text of the reply.
 */
record HealthNote(
    String identity,
    boolean hasForeignPeers,
    boolean isBehind,
    long stallMillis,
    @Nullable Peers peers) {
  /** The nodes that this one refuses, and those whose group it waits to join. */
  record Peers(Set<Long> refused, Set<Long> awaited) {}

  /** The default for a reply without health details. */
  static final HealthNote NONE = new HealthNote("", false, false, 0, null);

  private static final Codec<HealthNote> JSON = Codec.json(HealthNote.class);

  static HealthNote of(Replica replica) {
    NodeHealth health = replica.health();
    return new HealthNote(
        health.identity(),
        !health.foreignPeers().isEmpty(),
        health.isBehind(),
        health.stall().toMillis(),
        new Peers(health.foreignPeers(), replica.awaitedPeers()));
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
