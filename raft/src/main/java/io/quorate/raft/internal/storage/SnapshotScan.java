package io.quorate.raft.internal.storage;

import io.quorate.core.wal.Disk;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.storage.SnapshotDamagedException;
import io.quorate.raft.storage.StorageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds and verifies the snapshots in a directory at startup, without deleting any. */
final class SnapshotScan {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotStore.class);

  /**
   * A snapshot in which no damage was found.
   *
   * @param identity the group that it names; 0 if it names none, or was not verified
   */
  record Found(SnapshotMark mark, boolean isVerified, long identity) {}

  /** The newest usable snapshots, in ascending order of index. */
  final List<Found> intact = new ArrayList<>();

  /** The names of the damaged and the surplus snapshots. */
  final List<String> obsolete = new ArrayList<>();

  /** The damage of the newest snapshot, if it has any. */
  @Nullable SnapshotDamagedException damage;

  /** Verifies the snapshots, newest first, but not those that a checkpoint makes unnecessary. */
  void read(Disk disk, long checkpointIndex) throws IOException {
    for (String name :
        disk.list().stream()
            .filter(SnapshotFile::isComplete)
            .sorted(Comparator.reverseOrder())
            .toList()) {
      if (intact.size() == SnapshotStore.KEPT) {
        obsolete.add(name);
        continue;
      }
      try (SnapshotReader reader = SnapshotReader.open(disk, name)) {
        SnapshotMark mark = reader.mark();
        boolean isNeeded = mark.index() > checkpointIndex;
        if (name.equals(SnapshotFile.name(mark))) {
          intact.addFirst(new Found(mark, isNeeded, isNeeded ? reader.identity() : 0));
        } else {
          misnamed(disk, name, SnapshotFile.name(mark));
        }
      } catch (SnapshotDamagedException damaged) {
        skip(name, damaged);
        obsolete.add(name);
      }
    }
    if (intact.isEmpty() && damage == null) {
      disk.list().stream()
          .filter(name -> !name.endsWith(SnapshotStore.PART) && !name.equals(SnapshotStore.WRITING))
          .forEach(name -> checkStray(disk, name));
    }
  }

  /**
   * Notices a backup that was renamed or is still compressed, without which a group starts empty.
   */
  private void checkStray(Disk disk, String name) {
    try (SnapshotReader reader = SnapshotReader.open(disk, name)) {
      misnamed(disk, name, SnapshotFile.name(reader.mark()));
    } catch (IOException | StorageException noSnapshot) {
      if (name.contains(".snapshot")) {
        misnamed(disk, name, "an uncompressed snapshot with its original name");
      }
    }
  }

  private void misnamed(Disk disk, String name, String expected) {
    skip(name, new SnapshotDamagedException(disk.describe(), "file name", name, expected));
  }

  private void skip(String name, SnapshotDamagedException why) {
    LOG.warn("raft.snapshot.damaged file={} cause={}", name, why.getMessage());
    if (damage == null && intact.isEmpty()) {
      damage = why;
    }
  }
}
