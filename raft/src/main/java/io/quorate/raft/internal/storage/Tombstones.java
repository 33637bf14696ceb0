package io.quorate.raft.internal.storage;

import static java.util.Objects.requireNonNull;

import io.quorate.core.wal.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tracks the dropped groups that still have records in the shared log, so that recovery does not
 * resurrect them. A tombstone is a file whose name carries all of its data: {@code
 * dropping-GROUP-POSITION} until the group's other files are deleted, then {@code
 * dropped-GROUP-POSITION}. Recovery ignores the group's records before that position. Guarded by
 * the store's lock.
 *
 * <p>Dropping a group renames a file, because that is atomic and needs no disk space.
 */
final class Tombstones {
  private static final Pattern NAME = Pattern.compile("(dropping|dropped)-(\\d{1,5})-(\\d{1,18})");

  private record Tombstone(int group, long position, boolean isFinished) {
    String name() {
      return (isFinished ? "dropped-" : "dropping-") + group + "-" + position;
    }
  }

  private final Disk disk;
  private final Map<Integer, Tombstone> all = new TreeMap<>();

  Tombstones(Disk disk) {
    this.disk = disk;
  }

  void read() {
    try {
      for (String name : disk.list()) {
        Matcher parts = NAME.matcher(name);
        if (parts.matches()) {
          int group = Integer.parseInt(parts.group(2));
          all.put(
              group,
              new Tombstone(
                  group, Long.parseLong(parts.group(3)), parts.group(1).equals("dropped")));
        }
      }
    } catch (IOException e) {
      throw new StorageFailedException(disk.describe(), e);
    }
  }

  boolean hides(int group, long position) {
    Tombstone tombstone = all.get(group);
    return tombstone != null && position < tombstone.position;
  }

  /** Returns the groups whose drop has not finished, and which may still have files. */
  List<Integer> unfinished() {
    return all.values().stream().filter(each -> !each.isFinished).map(Tombstone::group).toList();
  }

  /**
   * Commits the drop by creating the tombstone, then deletes the group's slot files. If possible,
   * the tombstone is created by renaming an existing file, which works even when the disk is full.
   */
  void begin(int group, long position) throws IOException {
    Tombstone next = new Tombstone(group, position, false);
    Tombstone earlier = all.get(group);
    List<String> slots = slots(group);
    if (earlier == null && slots.isEmpty()) {
      disk.create(next.name()).close();
      earlier = next;
    }
    rename(earlier == null ? slots.getFirst() : earlier.name(), next);
    for (String name : slots(group)) {
      disk.delete(name);
    }
    disk.syncDirectory();
  }

  void finish(int group) throws IOException {
    Tombstone begun = requireNonNull(all.get(group));
    rename(begun.name(), new Tombstone(group, begun.position, true));
  }

  private List<String> slots(int group) throws IOException {
    List<String> names = new ArrayList<>(SlotNames.of("hard-state", group));
    names.addAll(SlotNames.of("starts", group));
    return SlotNames.present(disk, names).stream().filter(disk.list()::contains).toList();
  }

  private void rename(String from, Tombstone to) throws IOException {
    if (!from.equals(to.name())) {
      disk.rename(from, to.name());
    }
    disk.syncDirectory();
    all.put(to.group, to);
  }

  /**
   * Reconciles the tombstones with the recovered log at startup. A finished tombstone is deleted
   * once the records that it hides have been reclaimed. If the log has lost its tail, a tombstone
   * beyond the end is moved back, because it would otherwise hide records that are written from now
   * on.
   */
  void reconcile(long firstPosition, long nextPosition) throws IOException {
    for (Tombstone each : List.copyOf(all.values())) {
      if (each.position > nextPosition) {
        rename(each.name(), new Tombstone(each.group, nextPosition, each.isFinished));
      } else if (each.isFinished && each.position <= firstPosition) {
        disk.delete(each.name());
        disk.syncDirectory();
        all.remove(each.group);
      }
    }
  }
}
