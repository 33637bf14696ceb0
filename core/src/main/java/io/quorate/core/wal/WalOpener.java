package io.quorate.core.wal;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens a log for writing: locks the directory, scans the log, runs the caller's validation, and
 * then repairs or creates the last segment. No segment is modified before the validation has
 * passed.
 */
final class WalOpener {
  final Disk disk;
  final WalConfig config;
  final WalRuntime runtime;
  final Housekeeper housekeeper;
  final SegmentStore store;

  boolean sealed;
  boolean hasSpare;
  private final Consumer<WalContents> validator;
  private @Nullable Recovery recovery;
  private @Nullable AutoCloseable ownership;
  private boolean refused;

  WalOpener(
      Disk disk,
      WalConfig config,
      WalRuntime runtime,
      Housekeeper housekeeper,
      Consumer<WalContents> validator) {
    this.disk = disk;
    this.config = config;
    this.runtime = runtime;
    this.housekeeper = housekeeper;
    this.validator = validator;
    this.store = new SegmentStore(disk, config);
  }

  Recovery recovery() {
    return requireNonNull(recovery);
  }

  AutoCloseable ownership() {
    return requireNonNull(ownership);
  }

  WalOpener open() throws Exception {
    disk.createDirectory();
    try {
      ownership = disk.lock(WriteAheadLog.lockName(), runtime.owner());
    } catch (DiskOwnedException e) {
      throw new WalOwnedException(disk.describe(), e.owner(), e);
    }
    WalContents contents = WalContents.scan(disk);
    recovery = contents.recovery();
    if (!recovery.lost().isEmpty() && config.onRot() == WalConfig.OnRot.REFUSE) {
      throw new WalCorruptException(disk.describe(), recovery.lost());
    }
    validate(contents);
    LogScan scan = contents.scan();
    if (scan == null) {
      startNew();
    } else {
      resume(scan);
    }
    return this;
  }

  private void validate(WalContents contents) {
    try {
      validator.accept(contents);
    } catch (RuntimeException | Error e) {
      refused = true;
      throw e;
    }
  }

  /**
   * Returns whether the caller's validation threw, in which case its exception is rethrown
   * unwrapped.
   */
  boolean isRefused() {
    return refused;
  }

  private void startNew() throws IOException {
    sealed = true;
    hasSpare = store.adoptSpare();
    begin(0);
  }

  private void resume(LogScan scan) throws IOException {
    hasSpare = store.adoptSpare();
    disk.syncDirectory();
    store.adopt(scan.segments(), scan.appendable());
    sealed = scan.sealed();
    if (scan.appendable()) {
      LogRepair.repair(disk, scan);
    } else {
      sealed = true;
      begin(scan.recovery().nextPosition());
    }
  }

  /** Starts a segment at {@code position}, and first preallocates its file if necessary. */
  private void begin(long position) throws IOException {
    if (!hasSpare) {
      store.prepareSpare(() -> false);
    }
    hasSpare = false;
    store.activate(
        Segment.startingAt(position, config.segmentBytes(), runtime.salts().getAsLong()));
  }

  /**
   * Releases the resources of a failed attempt to open the log. No other thread may still be using
   * them.
   */
  void abort(Throwable why) {
    try {
      store.close();
    } catch (IOException | RuntimeException e) {
      why.addSuppressed(e);
    }
    try {
      if (ownership != null) {
        ownership.close();
      }
    } catch (Exception e) {
      why.addSuppressed(e);
    }
  }
}
