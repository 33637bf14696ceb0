package io.quorate.etcd.internal;

import io.quorate.core.wal.Disk;
import io.quorate.core.wal.DiskFile;
import io.quorate.core.wal.FileSystemDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/** A directory whose files are never fsynced: for data that need not outlive this process. */
public final class UnsyncedDisk implements Disk {
  private final Disk disk;

  /** Uses a directory of the file system. */
  public UnsyncedDisk(Path directory) {
    disk = new FileSystemDisk(directory);
  }

  private record Unsynced(DiskFile file) implements DiskFile {
    @Override
    public int read(ByteBuffer target, long offset) throws IOException {
      return file.read(target, offset);
    }

    @Override
    public void write(ByteBuffer source, long offset) throws IOException {
      file.write(source, offset);
    }

    @Override
    public void force() {}

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }

  @Override
  public String describe() {
    return disk.describe();
  }

  @Override
  public void createDirectory() throws IOException {
    disk.createDirectory();
  }

  @Override
  public List<String> list() throws IOException {
    return disk.list();
  }

  @Override
  public DiskFile create(String name) throws IOException {
    return new Unsynced(disk.create(name));
  }

  @Override
  public DiskFile open(String name) throws IOException {
    return new Unsynced(disk.open(name));
  }

  @Override
  public DiskFile openForReading(String name) throws IOException {
    return disk.openForReading(name);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    disk.rename(from, to);
  }

  @Override
  public void delete(String name) throws IOException {
    disk.delete(name);
  }

  @Override
  public void syncDirectory() {}

  @Override
  public long usableBytes() throws IOException {
    return disk.usableBytes();
  }

  @Override
  public AutoCloseable lock(String name, String owner) throws IOException {
    return disk.lock(name, owner);
  }

  @Override
  public void requireUnowned(String name) throws IOException {
    disk.requireUnowned(name);
  }
}
