package io.quorate.core.tx.log.file;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.log.FencedException;
import java.util.concurrent.locks.StampedLock;

/**
 * Fences appends from stale epochs.
 *
 * <p>The invariant is that no append of an older epoch follows the record that starts a newer one.
 * Otherwise a deposed coordinator could pass the epoch check, stall, and then change a transaction
 * that its successor has already read. An appender therefore holds the read lock from the check
 * until its record has a position in the write-ahead log, and {@link #advance} holds the write lock
 * while it writes the new epoch's record.
 */
final class EpochGate {
  private final StampedLock lock = new StampedLock();
  private volatile Epoch newest;

  EpochGate(Epoch newest) {
    this.newest = newest;
  }

  /** Writes the record of a new epoch. It runs while all appends are blocked. */
  interface EpochWriter {
    void write(Epoch next);
  }

  /** The newest epoch; {@link Epoch#NONE} before the first. */
  Epoch newest() {
    return newest;
  }

  /**
   * Acquires the read lock if {@code epoch} is the newest, and throws otherwise.
   *
   * @return the stamp to pass to {@link #leave}
   */
  long enter(Epoch epoch) throws FencedException {
    long stamp = lock.readLock();
    if (isNewest(epoch)) {
      return stamp;
    }
    lock.unlockRead(stamp);
    throw fenced(epoch);
  }

  void leave(long stamp) {
    lock.unlockRead(stamp);
  }

  void require(Epoch epoch) throws FencedException {
    if (!isNewest(epoch)) {
      throw fenced(epoch);
    }
  }

  private boolean isNewest(Epoch epoch) {
    return epoch.number() == newest.number() && epoch.number() != Epoch.NONE.number();
  }

  private FencedException fenced(Epoch epoch) {
    return new FencedException(epoch, newest.number());
  }

  /**
   * Starts the next epoch. If {@code start} fails to write its record, the epoch does not change.
   */
  Epoch advance(String owner, EpochWriter start) {
    long stamp = lock.writeLock();
    try {
      Epoch next = new Epoch(owner, newest.number() + 1);
      start.write(next);
      newest = next;
      return next;
    } finally {
      lock.unlockWrite(stamp);
    }
  }
}
