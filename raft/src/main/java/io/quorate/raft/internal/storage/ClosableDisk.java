package io.quorate.raft.internal.storage;

import io.quorate.core.internal.ForwardingDisk;
import io.quorate.core.wal.Disk;
import io.quorate.core.wal.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * A disk that rejects all modifications after {@link #close}, including writes to files that are
 * still open. This keeps a snapshot task that outlives its group from changing the directory.
 */
final class ClosableDisk implements ForwardingDisk {
  private static final int WRITE_WAIT_SECONDS = 2;

  private interface Change {
    void make() throws IOException;
  }

  private final Disk disk;
  private final ReentrantReadWriteLock changes = new ReentrantReadWriteLock();
  private volatile boolean closed;

  ClosableDisk(Disk disk) {
    this.disk = disk;
  }

  @Override
  public Disk disk() {
    return disk;
  }

  void requireOpen() throws IOException {
    if (closed) {
      throw new IOException("the group is closed");
    }
  }

  private void change(Change change) throws IOException {
    changes.readLock().lock();
    try {
      requireOpen();
      change.make();
    } finally {
      changes.readLock().unlock();
    }
  }

  @Override
  public DiskFile create(String name) throws IOException {
    DiskFile[] created = new DiskFile[1];
    change(() -> created[0] = disk.create(name));
    return new ClosableFile(created[0], this);
  }

  @Override
  public DiskFile open(String name) throws IOException {
    return new ClosableFile(disk.open(name), this);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    change(() -> disk.rename(from, to));
  }

  @Override
  public void delete(String name) throws IOException {
    change(() -> disk.delete(name));
  }

  /** Rejects further modifications, and waits briefly for those in progress to finish. */
  void close() {
    closed = true;
    try {
      if (changes.writeLock().tryLock(WRITE_WAIT_SECONDS, TimeUnit.SECONDS)) {
        changes.writeLock().unlock();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private record ClosableFile(DiskFile file, ClosableDisk owner) implements ForwardingFile {
    @Override
    public void write(ByteBuffer source, long offset) throws IOException {
      owner.change(() -> file.write(source, offset));
    }
  }
}
