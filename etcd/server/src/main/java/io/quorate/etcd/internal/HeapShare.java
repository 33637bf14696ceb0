package io.quorate.etcd.internal;

import io.quorate.etcd.internal.store.KeySpace;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the heap usage of one cluster, and rejects writes before they exhaust the JVM's heap.
 *
 * <p>The key-value stores of all nodes in a JVM may together use half of the maximum heap. A
 * cluster's usage is estimated as its node count times its largest store, because a killed or
 * lagging node will grow to that size when it catches up. Thread-safe.
 */
public final class HeapShare implements ServerOptions.Heap {
  /** All clusters that have a running node. Static, because they share the JVM's heap. */
  private static final Set<HeapShare> ALL = ConcurrentHashMap.newKeySet();

  private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

  /**
   * A conservative estimate of G1's threshold for humongous objects, which is half a region. G1
   * allocates whole regions for such an array, so it can occupy up to twice its size.
   */
  private static final long HUMONGOUS_BYTES = Math.max(512 << 10, HEAP_BYTES / 4096);

  private final int nodes;
  private final Map<Long, KeySpace> running = new ConcurrentHashMap<>();

  /** The total size of humongous writes, which are counted twice. */
  private final AtomicLong humongousBytes = new AtomicLong();

  /** Creates the accounting for a cluster with the given number of nodes in this JVM. */
  public HeapShare(int nodes) {
    this.nodes = nodes;
  }

  /** Starts tracking the store of a node. */
  public void started(long node, KeySpace keys) {
    running.put(node, keys);
    ALL.add(this);
  }

  /**
   * Stops tracking a node. When the last node stops, the cluster no longer counts toward the limit.
   */
  public void stopped(long node) {
    running.remove(node);
    if (running.isEmpty()) {
      ALL.remove(this);
    }
  }

  @Override
  public boolean admit(long requestBytes, long inFlightBytes) {
    long bytes = nodes * inFlightBytes;
    for (HeapShare each : ALL) {
      bytes += each.bytes();
    }
    boolean fits = bytes <= HEAP_BYTES / 2;
    if (fits && requestBytes >= HUMONGOUS_BYTES && usesG1()) {
      // Cap the total at the size of the store: any excess has been freed by compaction.
      long cap = stateBytes() + inFlightBytes;
      humongousBytes.updateAndGet(before -> Math.min(before + requestBytes, cap));
    }
    return fits;
  }

  private static boolean usesG1() {
    return ManagementFactory.getGarbageCollectorMXBeans().stream()
        .anyMatch(collector -> collector.getName().startsWith("G1"));
  }

  private long bytes() {
    long state = stateBytes();
    return nodes * (state + Math.min(state, humongousBytes.get()));
  }

  private long stateBytes() {
    long largest = 0;
    for (KeySpace each : running.values()) {
      largest = Math.max(largest, each.latest().bytes());
    }
    return largest;
  }
}
