package io.quorate.core.tx.log.file;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.wal.Room;
import io.quorate.core.wal.WalClosedException;
import io.quorate.core.wal.WalException;
import io.quorate.core.wal.WalFullException;
import io.quorate.core.wal.WalPoisonedException;
import io.quorate.core.wal.WriteAheadLog;
import java.nio.ByteBuffer;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Writes the transaction log's records to the write-ahead log, and translates WAL failures into the
 * transaction log's exceptions. The package documentation describes the record types.
 */
final class Journal {
  static final int APPEND = 1;
  static final int CARRY = 2;
  static final int EPOCH = 3;
  static final int TIME = 4;
  static final int CLOSE = 5;

  /** The newest type of record this release reads. */
  static final int TYPE_MAX = CLOSE;

  static final int MARK_BYTES = 13;

  private final WriteAheadLog wal;

  /** The failure that left memory inconsistent with the log, or null. */
  private volatile @Nullable Throwable broken;

  Journal(WriteAheadLog wal) {
    this.wal = wal;
  }

  /**
   * Queues an append. Nothing is written if this method throws.
   *
   * @return the end position of the record
   * @throws WalFullException if the disk is full
   * @throws LogUnavailableException if the log has failed
   * @throws IllegalStateException if the log is closed
   */
  long append(byte[] append, long epoch, long word, boolean forced, Room room) {
    return write(APPEND, epoch, word, append, forced, room);
  }

  /**
   * Like {@link #append}, but writes a checkpoint's copy of earlier appends and requests no fsync.
   */
  long carry(byte[] piece, long epoch, long word, Room room) {
    return write(CARRY, epoch, word, piece, false, room);
  }

  /**
   * Like {@link #append}, but writes a mark: an EPOCH, TIME or CLOSE record. A mark always requests
   * an fsync and may use the reserved space.
   */
  long mark(int type, long epoch, Instant time, String owner) {
    byte[] name = owner.getBytes(US_ASCII);
    ByteBuffer bytes = ByteBuffer.allocate(MARK_BYTES + name.length);
    bytes.put((byte) AppendCodec.VERSION).putLong(time.getEpochSecond()).putInt(time.getNano());
    bytes.put(name);
    return write(type, epoch, 0, bytes.array(), true, Room.RESERVE);
  }

  private long write(int type, long epoch, long word, byte[] payload, boolean forced, Room room) {
    requireConsistent();
    try {
      return wal.append(type, 0, epoch, word, ByteBuffer.wrap(payload), forced, room);
    } catch (WalPoisonedException failed) {
      throw new LogUnavailableException(
          "nothing was written, the log has failed: " + failed.getMessage(), failed);
    } catch (WalClosedException closed) {
      throw closed();
    }
  }

  /** Returns the start position of a record, given its end position and payload size. */
  static long start(long end, int payloadBytes) {
    return end - WriteAheadLog.encodedBytes(payloadBytes);
  }

  /**
   * Disables the log after an append was written but could not be applied in memory. Later appends
   * would be validated against stale state, so all reads and writes fail until the log is reopened.
   *
   * @return the exception for the caller to throw
   */
  IndeterminateException broken(Throwable cause) {
    broken = cause;
    return new IndeterminateException(
        "the append was written but could not be applied: %s; close the log and open it again"
            .formatted(cause),
        cause);
  }

  /** Throws if memory is inconsistent with the log. */
  void requireConsistent() {
    Throwable cause = broken;
    if (cause != null) {
      throw new LogUnavailableException(
          "nothing was written, an earlier append could not be applied: %s; close the log and open"
                  .formatted(cause)
              + " it again",
          cause);
    }
  }

  /** Waits until an append is durable. If the log fails first, the append's outcome is unknown. */
  void confirm(long position) {
    try {
      wal.awaitDurable(position);
    } catch (WalPoisonedException failed) {
      throw new IndeterminateException(
          "the log failed while the append was in flight: " + failed.getMessage(), failed);
    }
  }

  /**
   * Waits until {@code position} is durable. If the log fails first, it is reported as unavailable.
   */
  void requireDurable(long position) {
    try {
      wal.awaitDurable(position);
    } catch (WalPoisonedException failed) {
      throw new LogUnavailableException(
          "the log has failed and the requested data is not known to be durable: "
              + failed.getMessage(),
          failed);
    }
  }

  /** Returns the position of the next record. */
  long next() {
    return wal.nextPosition();
  }

  /** Returns the oldest retained position. */
  long first() {
    return wal.firstPosition();
  }

  /**
   * Deletes the segments that lie entirely before {@code position}.
   *
   * @throws WalException if the deletion fails; no data is lost
   */
  void truncateBefore(long position) {
    wal.truncateBefore(position);
  }

  /**
   * Makes all records durable and unlocks the directory.
   *
   * @throws LogUnavailableException if some records are not known to be durable
   */
  void close() {
    try {
      wal.close();
    } catch (WalPoisonedException failed) {
      throw new LogUnavailableException(
          "closed, but not everything is known to be durable: " + failed.getMessage(), failed);
    }
  }

  static IllegalStateException closed() {
    return new IllegalStateException("the transaction log is closed");
  }
}
