package io.quorate.etcd.internal;

import io.quorate.etcd.store.KeySpace;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The part of the heap that the nodes of one cluster use. The states of all nodes in a JVM may take
 * half of the heap together. Every node of a cluster counts with the largest state among them,
 * because one that is killed or behind will catch up. Thread-safe.
 */
public final class HeapShare implements ServerOptions.Heap {
  /** The clusters with a running node. Static, because they all have the same heap. */
  private static final Set<HeapShare> ALL = ConcurrentHashMap.newKeySet();

  private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

  /** Half of a G1 region, or less. G1 gives a larger array whole regions, up to twice its size. */
  private static final long HUMONGOUS_BYTES = Math.max(512 << 10, HEAP_BYTES / 4096);

  private final int nodes;
  private final Map<Long, KeySpace> running = new ConcurrentHashMap<>();

  /** The size of the writes that count twice. */
  private final AtomicLong humongousBytes = new AtomicLong();

  /** Creates the share of a cluster that has so many nodes in this JVM. */
  public HeapShare(int nodes) {
    this.nodes = nodes;
  }

  /** Counts the state of a node from now on. */
  public void started(long node, KeySpace keys) {
    running.put(node, keys);
    ALL.add(this);
  }

  /** Stops counting a node; the last one releases the share. */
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
      // What exceeds the state was compacted.
      long most = stateBytes() + inFlightBytes;
      humongousBytes.updateAndGet(before -> Math.min(before + requestBytes, most));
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
