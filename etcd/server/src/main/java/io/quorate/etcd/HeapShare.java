package io.quorate.etcd;

import io.quorate.etcd.internal.ServerOptions;
import io.quorate.etcd.store.KeySpace;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The part of the heap that one embedded cluster uses. The states of all embedded nodes in a JVM
 * may take half of the heap together. Every node of a cluster counts with the largest state among
 * them, because one that is killed or behind will catch up. Thread-safe.
 */
final class HeapShare {
  /** The clusters with a running node. Static, because they all have the same heap. */
  private static final Set<HeapShare> ALL = ConcurrentHashMap.newKeySet();

  private static final long QUOTA_BYTES = Runtime.getRuntime().maxMemory() / 2;

  private final int nodes;
  private final Map<Long, KeySpace> running = new ConcurrentHashMap<>();

  HeapShare(int nodes) {
    this.nodes = nodes;
  }

  /** Returns the options with which a node of this cluster respects the common quota. */
  ServerOptions options() {
    return ServerOptions.sharingHeap(this::fits);
  }

  void started(long node, KeySpace keys) {
    running.put(node, keys);
    ALL.add(this);
  }

  void stopped(long node) {
    running.remove(node);
    if (running.isEmpty()) {
      ALL.remove(this);
    }
  }

  private boolean fits(long growthBytes) {
    long bytes = nodes * growthBytes;
    for (HeapShare each : ALL) {
      bytes += each.bytes();
    }
    return bytes <= QUOTA_BYTES;
  }

  private long bytes() {
    long largest = 0;
    for (KeySpace each : running.values()) {
      largest = Math.max(largest, each.latest().bytes());
    }
    return nodes * largest;
  }
}
