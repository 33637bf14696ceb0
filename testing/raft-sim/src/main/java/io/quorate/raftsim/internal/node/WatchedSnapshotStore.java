package io.quorate.raftsim.internal.node;

import io.quorate.raft.StateMachine;
import io.quorate.raft.core.Message;
import io.quorate.raft.internal.IdentityStamp;
import io.quorate.raft.internal.replica.SnapshotVault;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.transport.SnapshotSink;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/**
 * Wraps a node's snapshot storage (its vault), and reports the hash of each saved snapshot so that
 * the snapshots of different nodes can be compared.
 *
 * <p>It also tracks which cluster ID (identity) the node has stored. A <em>stamp</em> is the
 * encoded cluster ID that a node attaches to its messages.
 */
final class WatchedSnapshotStore implements SnapshotVault {
  /** Receives saved snapshots. */
  interface Saved {
    /** A snapshot was saved. */
    void saved(SnapshotMark mark, long hash);
  }

  private final SnapshotVault vault;
  private final Saved saved;
  private long stamp;
  private long previousStamp;

  WatchedSnapshotStore(SnapshotVault vault, Saved saved) {
    this.vault = vault;
    this.saved = saved;
    stamp = vault.identity() == IdentityStamp.ABSENT ? IdentityStamp.NONE : vault.identity();
    previousStamp = stamp;
  }

  /**
   * Returns whether the cluster ID in an outgoing message is durable. The previously stored ID is
   * also accepted, because the event loop keeps sending it until it is notified that the new one
   * has been written.
   */
  boolean hasStored(long sent) {
    return sent == stamp || sent == previousStamp;
  }

  /** Returns whether the stored cluster ID can no longer change. */
  boolean hasFinalIdentity() {
    return IdentityStamp.isFinal(stamp);
  }

  @Override
  public void save(SnapshotMark mark, StateMachine.View view) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    view.writeTo(bytes);
    saved.saved(mark, Arrays.hashCode(bytes.toByteArray()));
    vault.save(mark, view);
  }

  @Override
  public InputStream open(SnapshotMark mark) throws IOException {
    return vault.open(mark);
  }

  @Override
  public Outgoing outgoing(long minimumIndex) throws IOException {
    return vault.outgoing(minimumIndex);
  }

  @Override
  public void checkpoint(SnapshotMark mark, long keptIndex) throws IOException {
    vault.checkpoint(mark, keptIndex);
  }

  @Override
  public long identity() {
    return vault.identity();
  }

  @Override
  public void saveIdentity(long next) throws IOException {
    vault.saveIdentity(next);
    previousStamp = stamp;
    stamp = next;
  }

  @Override
  public boolean inherits(long stamp, long index) {
    return vault.inherits(stamp, index);
  }

  @Override
  public boolean keep(SnapshotMark mark) {
    return vault.keep(mark);
  }

  @Override
  public SnapshotSink incoming(Message.InstallSnapshot install) {
    return vault.incoming(install);
  }
}
