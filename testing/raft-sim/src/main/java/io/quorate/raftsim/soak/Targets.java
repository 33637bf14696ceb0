package io.quorate.raftsim.soak;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/** Selects the nodes for the next fault, so that no process is affected by two faults at once. */
final class Targets {
  private final ClientEndpoints nodes;
  private final ClusterMonitor monitor;
  private final Random random;

  /** The nodes that are killed or paused now. */
  private final Set<Long> affected = new TreeSet<>();

  /** The nodes that are joining now. */
  private final Set<Long> joining = new TreeSet<>();

  /** The nodes that are being removed, or were. */
  private final Set<Long> leaving = new TreeSet<>();

  Targets(ClientEndpoints nodes, ClusterMonitor monitor, Random random) {
    this.nodes = nodes;
    this.monitor = monitor;
    this.random = random;
  }

  /** Up to {@code limit} nodes without a fault. */
  List<Long> some(int limit) {
    List<Long> candidates = new ArrayList<>(nodes.nodeIds());
    candidates.removeAll(affected);
    Collections.shuffle(candidates, random);
    return List.copyOf(candidates.subList(0, Math.min(limit, candidates.size())));
  }

  /** The leader, if it has no fault yet; else any other node. */
  List<Long> leader() {
    long leader = monitor.leader();
    return leader == 0 || affected.contains(leader) ? some(1) : List.of(leader);
  }

  /** Marks nodes as affected until {@link #clear}. */
  void markAffected(Collection<Long> which) {
    affected.addAll(which);
  }

  /** The nodes that are certainly members, because they are neither joining nor leaving. */
  List<Long> stableMembers() {
    List<Long> members = new ArrayList<>(nodes.nodeIds());
    members.removeAll(joining);
    members.removeAll(leaving);
    return members;
  }

  /** Marks a node as joining until {@link #clear}. */
  void join(long node) {
    joining.add(node);
  }

  /** Marks a node as leaving permanently. */
  void leave(long node) {
    leaving.add(node);
  }

  boolean isLeaving(long node) {
    return leaving.contains(node);
  }

  void clear() {
    affected.clear();
    joining.clear();
  }
}
