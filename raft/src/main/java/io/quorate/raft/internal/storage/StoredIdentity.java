package io.quorate.raft.internal.storage;

import io.quorate.raft.internal.IdentityStamp;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.storage.SnapshotDamagedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * The identity of a group on disk, and the rule for which snapshots belong to it. It uses two
 * {@linkplain SmallFile small files} in the snapshot directory:
 *
 * <pre>
 *   identity   stamp 8
 *   fork       for each group that this one was forked from: identity 8 | last shared index 8
 * </pre>
 *
 * <p>A recovery, or a restore on one node, writes {@code fork} first. The last shared index keeps a
 * durable state machine's store valid up to that index. The fork also rewrites the identity in its
 * snapshots, so that no other member needs its ancestors. A snapshot whose identity is missing or
 * unreadable is accepted by any group.
 *
 * <p>The identity is overwritten in place, one copy at a time, so a full disk does not fail the
 * write.
 */
final class StoredIdentity {
  private final SnapshotStore snapshots;
  private final SmallFile identityFile;
  private final SmallFile forkFile;
  private final Map<Long, Long> ancestors = new TreeMap<>();
  private volatile long stamp;

  StoredIdentity(SnapshotStore snapshots) {
    this.snapshots = snapshots;
    identityFile = snapshots.file("identity");
    forkFile = snapshots.file("fork");
  }

  long stamp() {
    return stamp;
  }

  /**
   * Reads or creates the identity, and returns whether the group begins with a copied backup.
   *
   * @param isNew whether this node has never taken part in a term
   * @param recordedIndex the index of the latest snapshot to which the log refers
   * @throws SnapshotDamagedException if a snapshot belongs to another group
   */
  boolean open(boolean isNew, boolean hasEntries, long recordedIndex, LongSupplier random) {
    try {
      stamp = identityFile.read().map(ByteBuffer::getLong).orElse(IdentityStamp.ABSENT);
      ByteBuffer forks = forkFile.read().orElse(ByteBuffer.allocate(0));
      while (forks.hasRemaining()) {
        ancestors.put(forks.getLong(), forks.getLong());
      }
      SnapshotMark backup = isNew ? snapshots.latest().orElse(null) : null;
      if (backup != null && !IdentityStamp.isFinal(stamp)) {
        save(identityOfBackup(backup));
      } else if (stamp == IdentityStamp.ABSENT) {
        // A log with entries but no identity file was written by an older release.
        save(
            hasEntries
                ? IdentityStamp.NONE | IdentityStamp.MIXED
                : IdentityStamp.create(random.getAsLong()));
      } else if (!hasEntries && IdentityStamp.isPresent(stamp) && !IdentityStamp.isFinal(stamp)) {
        // It may be that of a leader whose first entry never arrived; see GroupIdentity.
        save(IdentityStamp.create(random.getAsLong()) | (stamp & IdentityStamp.MIXED));
      }
      // Without stamps, a node can have accepted a snapshot under another identity.
      claimSnapshots(IdentityStamp.isMixed(stamp) ? recordedIndex : 0);
      return backup != null && isRestoredFrom(backup);
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  /**
   * Derives an identity from the header of a backup, so that all nodes into which it was copied get
   * the same one without communicating.
   */
  private static long identityOfBackup(SnapshotMark backup) {
    var digest = SnapshotStore.sha256();
    digest.update(SnapshotFile.header(backup, SnapshotStore.CHUNK_BYTES));
    return IdentityStamp.finalized(
        IdentityStamp.create(ByteBuffer.wrap(digest.digest()).getLong()));
  }

  private boolean isRestoredFrom(SnapshotMark backup) {
    return identityOfBackup(backup) == IdentityStamp.finalized(stamp);
  }

  /**
   * Refuses the snapshots of other groups. Inherited ones get this group's identity, because the
   * members to which they are sent know nothing of the fork.
   */
  private void claimSnapshots(long acceptedIndex) throws IOException {
    for (SnapshotScan.Found each : snapshots.scan().intact.reversed()) {
      if (isRestoredFrom(each.mark())) {
        return; // Older files were copied with it.
      }
      if (IdentityStamp.conflict(each.identity(), stamp)) {
        if (each.mark().index() > acceptedIndex
            && !inherits(each.identity(), each.mark().index())) {
          throw foreign(each);
        }
        snapshots.assign(each.mark(), stamp);
      }
    }
  }

  private SnapshotDamagedException foreign(SnapshotScan.Found snapshot) {
    return new SnapshotDamagedException(
        new SnapshotDamagedException(
            identityFile.disk().describe() + "/" + SnapshotFile.name(snapshot.mark()),
            "group identity",
            IdentityStamp.text(snapshot.identity()),
            IdentityStamp.text(IdentityStamp.finalized(stamp))),
        "move the file away. To restore it, run 'quorate raft restore' on an empty directory");
  }

  void save(long next) throws IOException {
    ByteBuffer content = ByteBuffer.allocate(Long.BYTES).putLong(0, next);
    if (stamp == IdentityStamp.ABSENT) {
      identityFile.write(content);
    } else {
      identityFile.overwrite(content);
    }
    stamp = next;
  }

  boolean inherits(long ancestor, long index) {
    return index <= ancestors.getOrDefault(IdentityStamp.finalized(ancestor), Long.MIN_VALUE);
  }

  /**
   * Begins a new history after {@code lastIndex}. The ancestors are stored first, so that the
   * snapshots and a durable state machine stay valid wherever a crash interrupts this.
   */
  void fork(long lastIndex, long random) {
    snapshots.scan().intact.forEach(each -> inherit(each.identity(), each.mark().index()));
    inherit(stamp, lastIndex);
    ByteBuffer content = ByteBuffer.allocate(ancestors.size() * 2 * Long.BYTES);
    ancestors.forEach((ancestor, index) -> content.putLong(ancestor).putLong(index));
    try {
      forkFile.write(content.flip());
      save(IdentityStamp.finalized(IdentityStamp.create(random)));
      claimSnapshots(0);
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  private void inherit(long ancestor, long index) {
    if (IdentityStamp.isPresent(ancestor)) {
      ancestors.merge(IdentityStamp.finalized(ancestor), index, Math::max);
    }
  }

  private SnapshotStorageException unusable(IOException cause) {
    return new SnapshotStorageException(
        identityFile.disk().describe(), "access the identity", cause);
  }
}
