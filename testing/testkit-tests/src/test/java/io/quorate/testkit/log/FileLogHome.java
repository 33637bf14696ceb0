package io.quorate.testkit.log;

import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.file.FileLogConfig;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.wal.FileSystemDisk;
import io.quorate.core.wal.WalConfig;
import io.quorate.core.wal.WalRuntime;
import io.quorate.core.wal.WriteAheadLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Stream;

/**
 * A fixture for file logs in real directories. It simulates killing the process by copying the
 * directory as it is at that moment, and opens the next log in the copy.
 */
final class FileLogHome implements LogHome {
  private final Path root;
  private final FileLogConfig config;
  private final Executor background;
  private final AtomicLong nanos = new AtomicLong(77);
  private final AtomicReference<Instant> wall =
      new AtomicReference<>(Instant.parse("2026-03-01T12:00:00Z"));
  private final ReadWriteLock changes = new ReentrantReadWriteLock();
  private Path directory;
  private int crashes;

  FileLogHome(Path root, FileLogConfig config) {
    this(root, config, task -> Thread.ofVirtual().start(task));
  }

  /** Creates a fixture whose checkpoints run on {@code background}. */
  FileLogHome(Path root, FileLogConfig config, Executor background) {
    this.root = root;
    this.config = config;
    this.background = background;
    this.directory = root.resolve("life-0");
  }

  /** Returns a configuration with 8 MiB segments and no minimum of free disk space. */
  static FileLogConfig small() {
    return FileLogConfig.defaults()
        .withWal(WalConfig.defaults().segmentBytes(8 << 20).freeBytesMin(0));
  }

  Path directory() {
    return directory;
  }

  @Override
  public TransactionLog open() {
    return FileTransactionLog.open(
        WriteAheadLog.open(
            new PausableDisk(new FileSystemDisk(directory), changes.readLock()),
            config.wal(),
            WalRuntime.threads()),
        directory.toString(),
        config,
        nanos::get,
        wall::get,
        background);
  }

  @Override
  public void crash(TransactionLog log) throws IOException {
    Path left = directory;
    directory = Files.createDirectory(root.resolve("life-" + ++crashes));
    // A copy that overlaps a write or a checkpoint could show a state that never existed.
    changes.writeLock().lock();
    try {
      for (Path file : files(left)) {
        Files.copy(file, directory.resolve(file.getFileName()));
      }
    } finally {
      changes.writeLock().unlock();
    }
    log.close();
    for (Path file : files(left)) {
      Files.delete(file);
    }
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    }
  }

  @Override
  public void advance(Duration by) {
    nanos.addAndGet(by.toNanos());
    wall.updateAndGet(now -> now.plus(by));
  }

  @Override
  public void jumpWallClock(Duration by) {
    wall.updateAndGet(now -> now.plus(by));
  }

  @Override
  public boolean leases() {
    return false;
  }

  @Override
  public boolean manyOpen() {
    return false;
  }

  @Override
  public void close() {
    // The test owns the directories and deletes them.
  }
}
