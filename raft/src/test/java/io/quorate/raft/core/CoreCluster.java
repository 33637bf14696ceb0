package io.quorate.raft.core;

import io.quorate.raft.log.Payload;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.membership.MembershipChange;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A deterministic cluster of consensus cores with in-memory disks, a simulated network and a manual
 * clock. Messages and writes complete only when the test requests it, for example with {@link
 * #settle}.
 *
 * <p>Continuously checks Election Safety and State Machine Safety.
 */
final class CoreCluster {
  /** The iteration limit of {@link #settle}, which detects a livelock. */
  private static final int STEPS_MAX = 200_000;

  /** An in-flight {@link Message} or {@link StartMessage}. */
  record Envelope(long from, long to, Object message) {
    @Override
    public String toString() {
      String text =
          message instanceof Message.Append append
              ? "Append[term=%d, previous=%d/%d, %s, commit=%d]"
                  .formatted(
                      append.term(),
                      append.previousTerm(),
                      append.previousIndex(),
                      append.batches().stream().map(RecordingEffects::text).toList(),
                      append.commitIndex())
              : message.toString();
      return from + "->" + to + " " + text;
    }
  }

  final Map<Long, CoreNode> nodes = new LinkedHashMap<>();
  final List<Envelope> network = new ArrayList<>();
  private final UnaryOperator<CoreConfig.Builder> options;
  private final Map<Long, Long> leaders = new TreeMap<>();
  private final Map<Long, String> applied = new TreeMap<>();
  private Predicate<Envelope> cut = envelope -> false;
  long now;

  CoreCluster(Membership membership, UnaryOperator<CoreConfig.Builder> options) {
    this.options = options;
    for (long id : membership.members().toArray()) {
      add(id, SnapshotMark.beginning(membership));
    }
  }

  /** Creates a new cluster of nodes 1 to {@code voters}, with the default options. */
  static CoreCluster of(int voters) {
    return of(voters, config -> config);
  }

  static CoreCluster of(int voters, UnaryOperator<CoreConfig.Builder> options) {
    long[] ids = new long[voters];
    for (int i = 0; i < voters; i++) {
      ids[i] = i + 1L;
    }
    return new CoreCluster(Membership.of(ids), options);
  }

  /** Adds and starts a node. For a joining node, pass a snapshot with {@link Membership#NONE}. */
  CoreNode add(long id, SnapshotMark start) {
    CoreNode node = new CoreNode(this, options.apply(OneCore.plain(id)).build(), start);
    nodes.put(id, node);
    node.start(start.membership().members().isEmpty());
    return node;
  }

  CoreNode node(long id) {
    CoreNode node = nodes.get(id);
    if (node == null) {
      throw new IllegalArgumentException("id: " + id + " (expected: one of " + nodes.keySet());
    }
    return node;
  }

  /** Returns the leader of the highest term, or null if there is no leader. */
  @Nullable CoreNode leader() {
    return nodes.values().stream()
        .filter(node -> node.isUp() && node.core().isLeader())
        .max((a, b) -> Long.compare(a.term(), b.term()))
        .orElse(null);
  }

  /** Returns the leader, and fails the test if there is none. */
  CoreNode requireLeader() {
    CoreNode leader = leader();
    if (leader == null) {
      throw new AssertionError("the cluster has no leader");
    }
    return leader;
  }

  void sent(long from, long to, Object message) {
    network.add(new Envelope(from, to, message));
  }

  /** Records the leader of a term, and checks that the term has no other leader. */
  void recordLeader(long term, long node) {
    Long other = leaders.putIfAbsent(term, node);
    if (other != null && other != node) {
      throw new AssertionError("term %d has leaders %d and %d".formatted(term, other, node));
    }
  }

  /** Records an applied batch, and checks that no node applied a different one at that index. */
  void recordApplied(long node, long index, String batch) {
    String other = applied.putIfAbsent(index, batch);
    if (other != null && !other.equals(batch)) {
      throw new AssertionError("node %d applies %s, others %s".formatted(node, batch, other));
    }
  }

  /** Drops all matching messages from now on, replacing any earlier filter. */
  void cut(Predicate<Envelope> lost) {
    cut = lost;
  }

  /** Partitions a node from all others. */
  void isolate(long node) {
    cut(envelope -> envelope.from() == node || envelope.to() == node);
  }

  void heal() {
    cut = envelope -> false;
  }

  /** Drops the matching in-flight messages, and returns their number. */
  int drop(Predicate<Envelope> lost) {
    int before = network.size();
    network.removeIf(lost);
    return before - network.size();
  }

  /** Delivers the matching in-flight messages in order. */
  void deliver(Predicate<Envelope> wanted) {
    List<Envelope> due = network.stream().filter(wanted).toList();
    network.removeAll(due);
    due.forEach(this::deliver);
  }

  /** Delivers any message, which lets a test duplicate, delay or reorder messages. */
  void deliver(Envelope envelope) {
    CoreNode to = nodes.get(envelope.to());
    if (to != null && to.isUp() && !cut.test(envelope)) {
      switch (envelope.message()) {
        case Message message -> to.receive(envelope.from(), message);
        case StartMessage message -> to.receive(envelope.from(), message);
        default -> throw new AssertionError(envelope);
      }
    }
  }

  /**
   * Delivers messages, completes writes and flushes batched work until the cluster is quiescent.
   */
  CoreCluster settle() {
    for (int i = 0; i < STEPS_MAX; i++) {
      boolean quiet = network.isEmpty();
      deliver(envelope -> true);
      for (CoreNode node : nodes.values()) {
        if (node.isUp()) {
          quiet &= !node.hasPending();
          node.persistAll();
          node.step(new Input.EndOfTurn());
        }
      }
      if (quiet && network.isEmpty()) {
        return this;
      }
    }
    throw new AssertionError("the cluster did not settle; in flight: " + network);
  }

  /** Advances the clock in steps of half a heartbeat interval, settling after each step. */
  CoreCluster advance(Duration time) {
    long step = Duration.ofMillis(50).toNanos();
    for (long end = now + time.toNanos(); now < end; ) {
      now = Math.min(end, now + step);
      for (CoreNode node : nodes.values()) {
        if (node.isUp()) {
          node.step(new Input.Tick());
        }
      }
      settle();
    }
    return this;
  }

  /** Makes a node campaign, and settles the cluster. */
  CoreCluster elect(long node) {
    node(node).step(new Input.Campaign());
    return settle();
  }

  CoreCluster propose(long node, int count) {
    node(node).propose(count);
    return this;
  }

  CoreCluster change(long node, MembershipChange... changes) {
    node(node).step(new Input.ChangeMembership(List.of(changes)));
    return this;
  }

  /** Returns a payload of {@code count} commands of ten bytes each. */
  static Payload.Commands commands(int count) {
    return new Payload.Commands(count, ByteBuffer.allocate(10 * count));
  }
}
