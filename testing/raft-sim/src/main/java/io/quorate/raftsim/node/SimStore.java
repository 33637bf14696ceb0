package io.quorate.raftsim.node;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * A node's simulated key-value store, for a {@link io.quorate.raft.DurableStateMachine}. It
 * survives a crash, except for a random number of the latest writes since {@link #sync}. The node
 * can crash during any write.
 */
public final class SimStore {
  private final NavigableMap<String, byte[]> synced = new TreeMap<>();
  private final NavigableMap<String, byte[]> current = new TreeMap<>();
  private final List<Map<String, byte[]>> unsynced = new ArrayList<>();
  private Runnable mayCrash = () -> {};

  /**
   * Creates an empty store.
   *
   * @hidden
   */
  public SimStore() {}

  /** Returns a read-only, live view of all entries. Their values must not be modified. */
  public NavigableMap<String, byte[]> entries() {
    return Collections.unmodifiableNavigableMap(current);
  }

  /** Writes entries atomically; an empty value deletes its key. */
  public void write(Map<String, byte[]> batch) {
    mayCrash.run();
    unsynced.add(Map.copyOf(batch));
    apply(batch, current);
  }

  /** Makes all writes durable. */
  public void sync() {
    mayCrash.run();
    keep(unsynced.size());
  }

  private static void apply(Map<String, byte[]> batch, Map<String, byte[]> target) {
    batch.forEach(
        (key, value) -> target.compute(key, (same, old) -> value.length == 0 ? null : value));
  }

  private void keep(int writes) {
    unsynced.subList(0, writes).forEach(batch -> apply(batch, synced));
    unsynced.clear();
  }

  /**
   * Sets the hook at which a write can crash the node.
   *
   * @hidden
   */
  public void onWrite(Runnable hook) {
    mayCrash = hook;
  }

  /**
   * Loses a random suffix of the writes that were not synced.
   *
   * @hidden
   */
  public void crash(SplittableRandom random) {
    keep(unsynced.isEmpty() ? 0 : random.nextInt(unsynced.size() + 1));
    replace(Map.copyOf(synced));
  }

  /**
   * Replaces all entries, durably.
   *
   * @hidden
   */
  public void replace(Map<String, byte[]> entries) {
    for (Map<String, byte[]> each : List.of(synced, current)) {
      each.clear();
      each.putAll(entries);
    }
  }
}
