package io.quorate.etcd.internal.server;

import io.quorate.etcd.internal.machine.EtcdMachine;
import io.quorate.etcd.internal.store.Store;
import io.quorate.raft.StateMachine;
import io.quorate.raft.core.HardState;
import io.quorate.raft.internal.replica.ReplicaStore;
import io.quorate.raft.internal.replica.SnapshotVault;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * The initial state of a cluster that is restored from a backup.
 *
 * <p>The restored log restarts at index 1 and term 1, possibly with the old member ids. Raft
 * assumes that entries with the same index and term are identical (Log Matching, Raft paper §5.3),
 * so restored and unrestored members could diverge undetected if they communicated. To prevent
 * that, a restored member has a {@link #lineage}, a hash of the backup, and the transport rejects
 * peers with a different one.
 */
public final class Restoration {
  private static final int LINEAGE_BYTES = 16;

  private final EtcdMachine machine = new EtcdMachine(() -> 0, 0);
  private final SnapshotMark mark;

  /**
   * Reads a backup.
   *
   * @param state a serialized snapshot of {@link EtcdMachine}
   * @param voters the members of the new cluster
   */
  public Restoration(InputStream state, Membership voters) throws IOException {
    machine.restore(state);
    machine.forgetMembers();
    mark = new SnapshotMark(1, 1, voters);
  }

  /** Returns the restored keys. */
  public Store keys() {
    return machine.keys().latest();
  }

  /** Returns a hash of the backup and the voters, which is equal on all members of one restore. */
  public String lineage() throws IOException {
    MessageDigest digest = SnapshotFormat.digest();
    try (StateMachine.View state = machine.snapshot();
        DataOutputStream out =
            new DataOutputStream(
                new BufferedOutputStream(
                    new DigestOutputStream(OutputStream.nullOutputStream(), digest)))) {
      for (long voter : mark.membership().voters().toArray()) {
        out.writeLong(voter);
      }
      state.writeTo(out);
    }
    return HexFormat.of().formatHex(digest.digest(), 0, LINEAGE_BYTES);
  }

  /**
   * Writes the state to the empty storage of a member.
   *
   * @return the number of the last write; the caller waits until it is durable
   */
  public long writeTo(ReplicaStore store, SnapshotVault vault) throws IOException {
    try (StateMachine.View state = machine.snapshot()) {
      vault.save(mark, state);
    }
    store.hardState(1, new HardState(mark.term(), 0));
    store.installSnapshot(2, mark);
    store.flush();
    return 2;
  }
}
