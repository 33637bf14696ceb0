package io.quorate.raftsim.internal.node;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** Counts the events of a run. */
public final class Counts {
  private long steps;
  private long elections;
  private long crashes;
  private long doubts;
  private long installs;
  private long changes;
  private long diskFailures;
  private final TreeMap<String, Long> faults = new TreeMap<>();

  void step() {
    steps++;
  }

  void election() {
    elections++;
  }

  void crash() {
    crashes++;
  }

  void doubt() {
    doubts++;
  }

  void install() {
    installs++;
  }

  void change() {
    changes++;
  }

  void diskFailure() {
    diskFailures++;
  }

  /** Counts a fault of this kind. */
  public void fault(String kind) {
    faults.merge(kind, 1L, Long::sum);
  }

  /** How many faults of each kind were counted. */
  public SortedMap<String, Long> faults() {
    return Collections.unmodifiableSortedMap(faults);
  }

  /** Tasks that the nodes' consensus threads have run. */
  public long steps() {
    return steps;
  }

  /** Elections won. */
  public long elections() {
    return elections;
  }

  /** Returns the number of node crashes. */
  public long crashes() {
    return crashes;
  }

  /** Restarts at which entries were missing from the log. */
  public long doubts() {
    return doubts;
  }

  /** Snapshots received from another node. */
  public long installs() {
    return installs;
  }

  /** Configurations that leaders appended. */
  public long changes() {
    return changes;
  }

  /** Failed disks. */
  public long diskFailures() {
    return diskFailures;
  }
}
