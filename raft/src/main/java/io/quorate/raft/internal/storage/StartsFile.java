package io.quorate.raft.internal.storage;

import io.quorate.core.wal.Disk;
import io.quorate.core.wal.DiskFile;
import io.quorate.raft.core.Starts;
import io.quorate.raft.storage.StoreFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Stores a node's start history ({@link Starts}), which is used to detect data loss, in two files
 * that are written alternately, so that a failed write leaves the other one intact. An older
 * release ignores them. All numbers are big-endian:
 *
 * <pre>
 *   magic 4 | version 1 | flags 1 | group 2 | sequence 8 | node 8 | since 8
 *   own 4 | others 4
 *   own boots 8 each | other nodes: id 8, boot 8, at 8 each | CRC32C 4
 * </pre>
 *
 * <p>Flag 1 is {@link Starts#lost} and flag 2 is {@link Starts#alone}. Used by one thread at a
 * time.
 */
final class StartsFile {
  private static final int MAGIC = 0x71737461;
  private static final int VERSION = 1;
  private static final int LOST = 1;
  private static final int ALONE = 2;
  private static final int HEAD_BYTES = 40;
  private static final int OTHER_BYTES = 3 * Long.BYTES;

  /** A sanity limit on the number of peers in a file, far above the size of any group. */
  private static final int OTHERS_MAX = 1 << 16;

  private record Slot(long sequence, Starts starts) {}

  private final Disk disk;
  private final int group;
  private List<String> names;
  private final boolean[] exists = new boolean[2];
  private long sequence;

  StartsFile(Disk disk, int group) {
    this.disk = disk;
    this.group = group;
    names = SlotNames.of("starts", group);
  }

  /**
   * The newest readable content; null if there is none.
   *
   * @throws StoreFormatException if a newer release has written a file
   */
  @Nullable Starts read() throws IOException {
    names = SlotNames.present(disk, names);
    Starts newest = null;
    for (int i = 0; i < 2; i++) {
      Slot found = read(i);
      if (found != null && found.sequence > sequence) {
        sequence = found.sequence;
        newest = found.starts;
      }
    }
    return newest;
  }

  private @Nullable Slot read(int at) throws IOException {
    ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES);
    try (DiskFile file = disk.openForReading(names.get(at))) {
      exists[at] = true;
      file.read(head, 0);
      if (head.hasRemaining() || head.getInt(0) != MAGIC) {
        return null;
      }
      int own = head.getInt(32);
      int others = head.getInt(36);
      if (own < 0 || own > Starts.OWN_MAX || others < 0 || others > OTHERS_MAX) {
        return null;
      }
      ByteBuffer all = ByteBuffer.allocate(bytes(own, others));
      file.read(all, 0);
      return all.hasRemaining() || all.getInt(all.capacity() - 4) != crc(all)
          ? null
          : decode(names.get(at), all.flip(), own, others);
    } catch (NoSuchFileException none) {
      return null;
    }
  }

  private static int bytes(int own, int others) {
    return HEAD_BYTES + own * Long.BYTES + others * OTHER_BYTES + Integer.BYTES;
  }

  private static int crc(ByteBuffer all) {
    CRC32C crc = new CRC32C();
    crc.update(all.slice(0, all.capacity() - Integer.BYTES));
    return (int) crc.getValue();
  }

  private @Nullable Slot decode(String name, ByteBuffer bytes, int own, int others) {
    int version = bytes.get(4);
    if (version != VERSION) {
      throw new StoreFormatException(
          disk.describe(), name + ": version", version, "" + VERSION + " or an older one");
    }
    int flags = bytes.get(5);
    if ((bytes.getShort(6) & 0xFFFF) != group) {
      return null;
    }
    bytes.position(8);
    long number = bytes.getLong();
    long node = bytes.getLong();
    long since = bytes.getLong();
    bytes.position(HEAD_BYTES);
    List<Long> boots = new ArrayList<>();
    for (int i = 0; i < own; i++) {
      boots.add(bytes.getLong());
    }
    TreeMap<Long, Starts.Known> known = new TreeMap<>();
    for (int i = 0; i < others; i++) {
      known.put(bytes.getLong(), new Starts.Known(bytes.getLong(), bytes.getLong()));
    }
    return new Slot(
        number, new Starts(node, (flags & LOST) != 0, since, boots, known, (flags & ALONE) != 0));
  }

  /** Overwrites the older file; durable on return. */
  void write(Starts starts) throws IOException {
    sequence++;
    int at = (int) (sequence & 1);
    ByteBuffer all = ByteBuffer.allocate(bytes(starts.own().size(), starts.others().size()));
    int flags = (starts.lost() ? LOST : 0) | (starts.alone() ? ALONE : 0);
    all.putInt(MAGIC).put((byte) VERSION).put((byte) flags).putShort((short) group);
    all.putLong(sequence).putLong(starts.node()).putLong(starts.since());
    all.putInt(starts.own().size()).putInt(starts.others().size());
    starts.own().forEach(all::putLong);
    starts
        .others()
        .forEach((node, known) -> all.putLong(node).putLong(known.boot()).putLong(known.at()));
    all.putInt(crc(all)).flip();
    try (DiskFile file = exists[at] ? disk.open(names.get(at)) : disk.create(names.get(at))) {
      file.write(all, 0);
      file.force();
    }
    if (!exists[at]) {
      disk.syncDirectory();
      exists[at] = true;
    }
  }
}
