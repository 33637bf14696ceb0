package io.quorate.raft.internal.storage;

import io.quorate.core.wal.Disk;
import io.quorate.core.wal.DiskFile;
import io.quorate.raft.storage.StoreFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The second copy of a group's state, besides the log: two small files, written alternately, so
 * that a failed write leaves the other one intact. 64 bytes each, in one sector:
 *
 * <pre>
 *   magic 4 | version 1 | flags 1 | group 2 | sequence 8 | term 8 | vote 8 | boot 8 | proven 8 | CRC32C 4
 * </pre>
 *
 * <p>{@code proven} is the position up to which the log was durable when the slot was written: a
 * log that ends before it has lost records. Used by one thread at a time.
 */
final class HardStateSlots {
  private static final int MAGIC = 0x71686173;
  private static final int VERSION = 1;
  private static final int BYTES = 64;
  private static final int CRC_AT = 48;

  /**
   * The content of a slot.
   *
   * @param sequence increases with each write to either slot
   */
  record Slot(long sequence, GroupState state, long proven) {}

  private final Disk disk;
  private final int group;
  private List<String> names;
  private final StartsFile starts;
  private final @Nullable Slot[] slots = new Slot[2];

  /** Which files exist; their names are durable, because opening the log fsyncs the directory. */
  private final boolean[] exists = new boolean[2];

  private long sequence;

  HardStateSlots(Disk disk, int group) {
    this.disk = disk;
    this.group = group;
    names = SlotNames.of("hard-state", group);
    starts = new StartsFile(disk, group);
  }

  /** Returns the group's start history, which is stored in separate files. */
  StartsFile starts() {
    return starts;
  }

  /**
   * Reads both slots.
   *
   * @throws StoreFormatException if a newer release has written one
   */
  void read() throws IOException {
    names = SlotNames.present(disk, names);
    for (int i = 0; i < 2; i++) {
      slots[i] = read(i);
      Slot slot = slots[i];
      if (slot != null) {
        sequence = Math.max(sequence, slot.sequence);
      }
    }
  }

  private @Nullable Slot read(int at) throws IOException {
    String name = names.get(at);
    ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    try (DiskFile file = disk.openForReading(name)) {
      file.read(bytes, 0);
    } catch (NoSuchFileException none) {
      return null;
    }
    exists[at] = true;
    bytes.flip();
    if (bytes.remaining() < CRC_AT + Integer.BYTES || bytes.getInt() != MAGIC) {
      return null;
    }
    if (crc(bytes) != bytes.getInt(CRC_AT)) {
      return null;
    }
    int version = bytes.get();
    if (version != VERSION) {
      throw new StoreFormatException(
          disk.describe(), name + ": version", version, "" + VERSION + " or an older one");
    }
    int flags = bytes.get();
    if ((bytes.getShort() & 0xFFFF) != group) {
      return null;
    }
    long found = bytes.getLong();
    GroupState state = GroupState.of(bytes.getLong(), bytes.getLong(), bytes.getLong(), flags);
    return new Slot(found, state, bytes.getLong());
  }

  private static int crc(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(0, CRC_AT));
    return (int) crc.getValue();
  }

  /** Whether neither file exists. */
  boolean isAbsent() {
    return !exists[0] && !exists[1];
  }

  /** Returns whether both slots are readable, in which case one of them has the latest state. */
  boolean isComplete() {
    return slots[0] != null && slots[1] != null;
  }

  /** The newest readable slot. */
  @Nullable Slot newest() {
    return slots[newestAt()];
  }

  private int newestAt() {
    Slot a = slots[0];
    Slot b = slots[1];
    return b != null && (a == null || b.sequence > a.sequence) ? 1 : 0;
  }

  /** The sequence number of the last write. */
  long sequence() {
    return sequence;
  }

  /**
   * Overwrites the older slot, or the unreadable one; durable on return.
   *
   * @param next its sequence number; higher than all before
   */
  void write(long next, GroupState state, long proven) throws IOException {
    int at = slots[newestAt()] == null ? 0 : 1 - newestAt();
    ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    bytes.putInt(MAGIC).put((byte) VERSION).put((byte) state.flags()).putShort((short) group);
    bytes.putLong(next).putLong(state.term()).putLong(state.vote()).putLong(state.boot());
    bytes.putLong(proven).putInt(CRC_AT, crc(bytes)).rewind();
    try (DiskFile file = exists[at] ? disk.open(names.get(at)) : disk.create(names.get(at))) {
      file.write(bytes, 0);
      file.force();
    }
    if (!exists[at]) {
      disk.syncDirectory();
      exists[at] = true;
    }
    slots[at] = new Slot(next, state, proven);
    sequence = next;
  }
}
