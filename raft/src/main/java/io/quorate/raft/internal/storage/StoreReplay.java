package io.quorate.raft.internal.storage;

import io.quorate.core.wal.LostRange;
import io.quorate.core.wal.WalContents;
import io.quorate.core.wal.WalRecord;
import io.quorate.raft.internal.codec.CodecException;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.Payload;
import io.quorate.raft.storage.StoreFormatException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Reads the log once, before anything is written to it, and sorts its records and its unreadable
 * ranges by group. An unreadable range affects only the groups in the record headers that can still
 * be read; if part of it cannot be assigned to a record, it affects all groups.
 */
final class StoreReplay implements Consumer<WalContents> {
  private final String disk;
  private final Tombstones tombstones;
  private final TreeMap<Integer, GroupEvents> groups = new TreeMap<>();
  private final List<LogEvent.Unknown> unknown = new ArrayList<>();

  /** Replaces the bytes of all commands, which are not kept in memory. */
  private ByteBuffer zeros = ByteBuffer.allocate(0);

  private long storePosition = -1;
  private int nextLost;

  StoreReplay(String disk, Tombstones tombstones) {
    this.tombstones = tombstones;
    this.disk = disk;
  }

  @Override
  public void accept(WalContents contents) {
    tombstones.read();
    List<LostRange> lost = contents.recovery().lost();
    contents.replay(found -> {
      addLostRangesBefore(found.start(), lost);
      addRecord(found);
      return true;
    });
    addLostRangesBefore(Long.MAX_VALUE, lost);
    groups.values().forEach(GroupEvents::abandonRewrite);
    zeros = ByteBuffer.allocate(0);
  }

  private void addLostRangesBefore(long position, List<LostRange> lost) {
    while (nextLost < lost.size() && lost.get(nextLost).start() < position) {
      addLostRange(lost.get(nextLost));
      nextLost++;
    }
  }

  private void addLostRange(LostRange range) {
    long at = range.start();
    for (LostRange.Name name : range.named()) {
      addUnreadableRange(at, name.start());
      if (name.type() != StoreRecords.STORE && !tombstones.hides(name.stream(), name.start())) {
        group(name.stream()).addCorruptRecord(name);
      }
      at = name.end();
    }
    addUnreadableRange(at, range.end());
  }

  private void addUnreadableRange(long start, long end) {
    if (end - start < StoreRecords.BYTES_MIN) {
      // Too short for any record of the store: the range is empty, or held only a seal record of
      // the write-ahead log itself.
      return;
    }
    unknown.add(new LogEvent.Unknown(start, end));
    groups.values().forEach(group -> group.addUnreadableRange(start, end));
  }

  private void addRecord(WalRecord found) {
    try {
      if (found.type() != StoreRecords.STORE) {
        if (!tombstones.hides(found.stream(), found.start())) {
          group(found.stream()).addRecord(found);
        }
      } else if (found.word0() != StoreRecords.MAGIC || found.word1() != StoreRecords.VERSION) {
        throw new CodecException("store format version", found.word1(), "" + StoreRecords.VERSION);
      } else {
        storePosition = found.start();
      }
    } catch (CodecException invalid) {
      throw new StoreFormatException(
          disk, "record at " + found.start(), "" + invalid.getMessage(), "a supported format");
    }
  }

  /** The events of a group; empty if it is not in the log. */
  GroupEvents group(int number) {
    return groups.computeIfAbsent(
        number,
        any -> {
          GroupEvents events = new GroupEvents(this::withoutBytes);
          unknown.forEach(each -> events.addUnreadableRange(each.start(), each.end()));
          return events;
        });
  }

  /** Removes and returns the events of a group. */
  GroupEvents remove(int number) {
    GroupEvents events = group(number);
    groups.remove(number);
    return events;
  }

  Tombstones tombstones() {
    return tombstones;
  }

  /** Returns the groups that have not yet been opened or dropped. */
  Map<Integer, GroupEvents> groups() {
    return groups;
  }

  /** The position of the record with the format version; -1 if there is none. */
  long storePosition() {
    return storePosition;
  }

  private EntryBatch withoutBytes(EntryBatch batch) {
    if (!(batch.payload() instanceof Payload.Commands commands)) {
      return batch;
    }
    int length = commands.sizeBytes();
    if (zeros.capacity() < length) {
      zeros = ByteBuffer.allocate(Math.max(length, 2 * zeros.capacity()));
    }
    Payload same = new Payload.Commands(commands.count(), zeros.slice(0, length));
    return new EntryBatch(batch.term(), batch.firstIndex(), same);
  }
}
