package io.quorate.raftsim.internal.disk;

import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.SnapshotMark;

/** Observes the writes of a node. */
public interface StoreWatcher {

  /** Called before each write; may crash the node. */
  void beforeEffect();

  /** Called before a batch is appended. */
  void onAppend(EntryBatch batch);

  /** Called before the log is truncated. */
  void onTruncate(long firstIndex);

  /** Called before a snapshot replaces the log. */
  void onInstall(SnapshotMark mark);
}
