package io.quorate.raft.internal.grpc;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * Tracks incoming snapshot transfers, and allows only one at a time per group and sender. A sender
 * may retry before this node has detected that the previous attempt failed, so a new transfer
 * supersedes the old one. Thread-safe.
 */
final class Downloads {
  private record Key(long from, int group) {}

  private final ConcurrentMap<Key, SnapshotDownload> current = new ConcurrentHashMap<>();

  /**
   * Registers a download and aborts the previous one. The future completes when the previous
   * download has released its sink.
   */
  CompletableFuture<Void> register(long from, int group, SnapshotDownload download) {
    SnapshotDownload before = current.put(new Key(from, group), download);
    return before == null ? CompletableFuture.completedFuture(null) : before.supersede();
  }

  void unregister(long from, int group, SnapshotDownload download) {
    current.remove(new Key(from, group), download);
  }
}
