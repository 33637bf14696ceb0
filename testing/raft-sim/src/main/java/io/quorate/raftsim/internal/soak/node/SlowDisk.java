package io.quorate.raftsim.internal.soak.node;

import io.quorate.core.internal.ForwardingDisk;
import io.quorate.core.wal.Disk;
import io.quorate.core.wal.DiskFile;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A disk whose fsyncs can be delayed: nothing is durable before the delay has passed.
 *
 * <p>Thread-safe, like the disk that it wraps.
 */
final class SlowDisk implements ForwardingDisk {
  private final Disk disk;
  private volatile boolean isFull;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  /** Guarded by the lock. */
  private long delayNanos;

  /** Wraps a disk, without a delay. */
  public SlowDisk(Disk disk) {
    this.disk = disk;
  }

  /**
   * Delays each fsync that starts from now on. If the delay is removed, waiting fsyncs continue
   * immediately.
   *
   * @param by the delay; 0 for none
   */
  public void delay(Duration by) {
    lock.lock();
    try {
      delayNanos = by.toNanos();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Sets whether {@link #usableBytes} reports a full disk instead of the actual free space. */
  public void full(boolean value) {
    isFull = value;
  }

  @Override
  public long usableBytes() throws IOException {
    return isFull ? 0 : disk.usableBytes();
  }

  private void pause() {
    lock.lock();
    try {
      long left = delayNanos;
      while (left > 0 && delayNanos > 0) {
        left = changed.awaitNanos(left);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public Disk disk() {
    return disk;
  }

  @Override
  public DiskFile create(String name) throws IOException {
    return new SlowFile(disk.create(name), this);
  }

  @Override
  public DiskFile open(String name) throws IOException {
    return new SlowFile(disk.open(name), this);
  }

  @Override
  public void syncDirectory() throws IOException {
    pause();
    disk.syncDirectory();
  }

  private record SlowFile(DiskFile file, SlowDisk by) implements ForwardingFile {
    @Override
    public void force() throws IOException {
      by.pause();
      file.force();
    }
  }
}
