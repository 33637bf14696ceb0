package io.quorate.raft.internal;

import static java.util.Objects.requireNonNull;

import io.quorate.raft.DurableStateMachine;
import io.quorate.raft.StateMachine;
import io.quorate.raft.StateMismatchException;
import io.quorate.raft.core.Restored;
import io.quorate.raft.internal.replica.SnapshotVault;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a {@link DurableStateMachine}, and keeps in its records the log position that it has
 * reached. The record {@code raft/position} has this format:
 *
 * <pre>
 * version 1 | group 2 | identity 8, or 0 | index 8, or -1 during a restore | term 8
 * </pre>
 */
public final class DurableStore implements StateMachine {
  private static final String POSITION = "raft/position";
  private static final byte VERSION = 1;
  private static final int POSITION_BYTES = 27;
  private static final long RESTORING = -1;

  private final DurableStateMachine machine;
  private final int group;
  private final long openedIndex;
  private final long openedTerm;
  private volatile long identity;
  private volatile boolean isAbandoned;

  private DurableStore(DurableStateMachine machine, int group, byte @Nullable [] position) {
    this.machine = machine;
    this.group = group;
    if (position != null && (position.length != POSITION_BYTES || position[0] != VERSION)) {
      throw new StateMismatchException(
          "its record %s is %s (expected: format version 1)"
              .formatted(POSITION, HexFormat.of().formatHex(position)));
    }
    ByteBuffer bytes = ByteBuffer.wrap(position == null ? encode(0, 0) : position).position(1);
    int owner = Short.toUnsignedInt(bytes.getShort());
    if (owner != group) {
      throw new StateMismatchException(
          "it belongs to group %d, not to group %d".formatted(owner, group));
    }
    identity = bytes.getLong();
    openedIndex = bytes.getLong();
    openedTerm = bytes.getLong();
  }

  /**
   * Wraps a durable state machine; an in-memory state machine is returned unchanged.
   *
   * @throws StateMismatchException if the node cannot bring the store up to date
   */
  public static StateMachine open(
      StateMachine machine, int group, Restored log, SnapshotVault vault) {
    if (!(machine instanceof DurableStateMachine durable)) {
      return machine;
    }
    DurableStore store;
    try {
      store = new DurableStore(durable, group, durable.records().get(POSITION));
    } catch (IOException e) {
      throw new UncheckedIOException("state machine: its records cannot be read: " + e, e);
    }
    if (vault.inherits(store.identity, store.openedIndex)) {
      store.identity = IdentityStamp.ABSENT;
    }
    store.bindTo(vault.identity());
    if (store.openedIndex < log.snapshot().index()) {
      try {
        vault.open(log.snapshot()).close();
      } catch (IOException noSnapshot) {
        throw new StateMismatchException(
            "it %s, but must contain entry %d, up to which the log is compacted"
                .formatted(
                    store.openedIndex == RESTORING
                        ? "is partly restored"
                        : "ends at entry " + store.openedIndex,
                    log.snapshot().index()));
      }
    }
    return store;
  }

  /**
   * Rejects an in-memory state machine if the log is compacted and there is no snapshot to restore,
   * which happens when the node previously ran a durable state machine.
   */
  public static void requireRestorable(StateMachine machine, Restored log, SnapshotVault vault) {
    if (!(machine instanceof DurableStateMachine) && log.snapshot().index() > 0) {
      try {
        vault.open(log.snapshot()).close();
      } catch (IOException noSnapshot) {
        throw new StateMismatchException(
            ("it is in memory, but the log is compacted up to entry %d and has no"
                    + " snapshot, so the durable state machine is needed")
                .formatted(log.snapshot().index()));
      }
    }
  }

  /** Returns the last entry that the store contained when it was opened. */
  public long openedIndex() {
    return openedIndex;
  }

  /** Returns the term of the entry at {@link #openedIndex}. */
  public long openedTerm() {
    return openedTerm;
  }

  /**
   * Binds the store to the group identity in the stamp. Does nothing while that identity is still
   * provisional.
   *
   * @throws StateMismatchException if the store is already bound to a different identity
   */
  public void bindTo(long stamp) {
    if (!IdentityStamp.isFinal(stamp)) {
      return;
    }
    if (IdentityStamp.conflict(identity, stamp)) {
      throw new StateMismatchException(
          "it belongs to the group with identity %s, not %s"
              .formatted(IdentityStamp.text(identity), IdentityStamp.text(stamp)));
    }
    identity = IdentityStamp.finalized(stamp);
  }

  /** Returns whether the store is bound to the identity in the stamp, or is not bound yet. */
  public boolean mayBelongTo(long stamp) {
    return identity == IdentityStamp.ABSENT || identity == IdentityStamp.finalized(stamp);
  }

  private byte[] encode(long index, long term) {
    return ByteBuffer.allocate(POSITION_BYTES)
        .put(VERSION)
        .putShort((short) group)
        .putLong(identity)
        .putLong(index)
        .putLong(term)
        .array();
  }

  /** Returns whether the records of a commit mark the start of a restore. */
  public static boolean beginsRestore(Map<String, byte[]> records) {
    return ByteBuffer.wrap(requireNonNull(records.get(POSITION)))
            .getLong(POSITION_BYTES - 2 * Long.BYTES)
        == RESTORING;
  }

  /** Commits the current batch atomically with the position of its last entry. */
  public void commit(long index, long term) throws IOException {
    machine().commit(Map.of(POSITION, encode(index, term)));
  }

  /** Fails all later calls, because the application may close its store. Thread-safe. */
  public void abandon() {
    isAbandoned = true;
  }

  private DurableStateMachine machine() {
    if (isAbandoned) {
      throw new IllegalStateException("the group is closed");
    }
    return machine;
  }

  /** Makes all batches durable. */
  public void sync() throws IOException {
    machine().sync();
  }

  @Override
  public byte[] apply(long index, ByteBuffer command) {
    return machine.apply(index, command);
  }

  @Override
  public byte[] apply(long index, long term, ByteBuffer command) {
    return machine.apply(index, term, command);
  }

  @Override
  public View snapshot() {
    return machine().snapshot();
  }

  /**
   * Marks the store as unusable until the next {@link #commit}, so that a crash repeats the
   * restore.
   */
  @Override
  public void restore(InputStream in) throws IOException {
    commit(RESTORING, 0);
    sync();
    machine().restore(in);
    sync();
  }
}
