package io.quorate.raft.internal.storage;

import io.quorate.core.wal.WalClosedException;
import io.quorate.core.wal.WalCorruptException;
import io.quorate.core.wal.WalRecord;
import io.quorate.core.wal.WalUnavailableException;
import io.quorate.core.wal.WriteAheadLog;
import io.quorate.raft.internal.codec.BatchCodec;
import io.quorate.raft.internal.codec.CodecException;
import io.quorate.raft.internal.storage.EntriesGoneException.Reason;
import io.quorate.raft.log.EntryBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Batches of a group as they were in its log when {@link GroupStore#range} was called: some in
 * memory, the others by their position on disk.
 *
 * <p>May be passed to another thread, once, so that the group's thread does not wait for the disk.
 * A truncation that happens meanwhile is not visible, so entries that are read later may be sent
 * only while the node still leads the same term.
 */
final class EntryRange {
  /**
   * The largest gap between two batches that is read through instead of starting a new disk read.
   */
  private static final long SKIP_BYTES_MAX = 64 << 10;

  /** The position of a batch in the shared log, and the batch itself if it is cached. */
  record Part(long firstIndex, long term, long start, @Nullable EntryBatch batch) {}

  private final WriteAheadLog wal;
  private final int group;
  private final long lastIndex;
  private final Part[] parts;

  EntryRange(WriteAheadLog wal, int group, long lastIndex, Part[] parts) {
    this.wal = wal;
    this.group = group;
    this.lastIndex = lastIndex;
    this.parts = parts;
  }

  /** See {@link GroupStore#range}. */
  static EntryRange of(
      WriteAheadLog wal, int group, LogPositions positions, long firstIndex, long lastIndex) {
    if (firstIndex <= positions.baseIndex()) {
      throw outside(positions, firstIndex, lastIndex, Reason.COMPACTED);
    }
    if (firstIndex > lastIndex) {
      return new EntryRange(wal, group, lastIndex, new EntryRange.Part[0]);
    }
    if (!positions.beginsAt(firstIndex)
        || lastIndex > positions.lastIndex()
        || !positions.endsAt(lastIndex)) {
      throw outside(positions, firstIndex, lastIndex, Reason.NOT_IN_LOG);
    }
    return new EntryRange(wal, group, lastIndex, positions.parts(firstIndex, lastIndex));
  }

  private static EntriesGoneException outside(
      LogPositions positions, long first, long last, Reason reason) {
    return new EntriesGoneException(
        first,
        last,
        reason,
        "whole batches within %d..%d".formatted(positions.baseIndex() + 1, positions.lastIndex()),
        null);
  }

  /** Returns whether all batches are in memory, so that {@link #read} does not access the disk. */
  public boolean isCached() {
    for (Part part : parts) {
      if (part.batch == null) {
        return false;
      }
    }
    return true;
  }

  /**
   * The batches, in order.
   *
   * @throws EntriesGoneException if the log was compacted meanwhile, or the bytes are corrupt
   * @throws StorageFailedException if the disk cannot be read, or the store is closed
   */
  public List<EntryBatch> read() {
    List<EntryBatch> batches = new ArrayList<>(parts.length);
    int at = 0;
    while (at < parts.length) {
      EntryBatch cached = parts[at].batch;
      if (cached != null) {
        batches.add(cached);
        at++;
      } else {
        at = readRun(at, batches);
      }
    }
    return batches;
  }

  /**
   * Reads, in one sequential scan, the batches from {@code begin} on that are close together on
   * disk. Returns the index of the first part that was not read.
   */
  private int readRun(int begin, List<EntryBatch> batches) {
    int[] next = {begin};
    try {
      wal.replay(
          parts[begin].start,
          found -> {
            Part wanted = parts[next[0]];
            if (found.start() == wanted.start) {
              batches.add(decoded(found, wanted));
              next[0]++;
              return next[0] < parts.length && isNear(parts[next[0]], found.end());
            }
            return found.start() < wanted.start;
          });
    } catch (IllegalArgumentException truncated) {
      throw gone(next[0], Reason.COMPACTED, truncated);
    } catch (WalCorruptException | CodecException corrupt) {
      throw gone(next[0], Reason.DAMAGED, corrupt);
    } catch (WalUnavailableException e) {
      if (wal.firstPosition() > parts[next[0]].start) {
        throw gone(next[0], Reason.COMPACTED, e);
      }
      throw new StorageFailedException("group " + group, e);
    } catch (WalClosedException closed) {
      throw new StorageFailedException("group " + group, closed);
    }
    if (next[0] == begin) {
      throw gone(begin, Reason.DAMAGED, null);
    }
    return next[0];
  }

  private static boolean isNear(Part part, long position) {
    return part.batch == null && part.start - position <= SKIP_BYTES_MAX;
  }

  private EntryBatch decoded(WalRecord found, Part wanted) {
    EntryBatch batch = BatchCodec.decodeWhole(ByteBuffer.wrap(found.payload()));
    if (found.type() != StoreRecords.BATCH
        || found.stream() != group
        || batch.firstIndex() != wanted.firstIndex
        || batch.term() != wanted.term) {
      throw new CodecException(
          "record", found, "batch %d of term %d".formatted(wanted.firstIndex, wanted.term));
    }
    return batch;
  }

  private EntriesGoneException gone(int at, Reason reason, @Nullable Throwable cause) {
    return new EntriesGoneException(
        parts[at].firstIndex, lastIndex, reason, "intact batches at their log positions", cause);
  }
}
