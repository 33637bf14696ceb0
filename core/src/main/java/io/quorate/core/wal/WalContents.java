package io.quorate.core.wal;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of a log, which neither takes the log's lock nor modifies any file. Not
 * thread-safe.
 */
public final class WalContents {
  private static final Recovery NOTHING =
      new Recovery(Recovery.Verdict.CLEAN, 0, 0, 0, 0, 0, List.of());

  private final Disk disk;
  private final @Nullable LogScan scan;

  private WalContents(Disk disk, @Nullable LogScan scan) {
    this.disk = disk;
    this.scan = scan;
  }

  /**
   * Reads and verifies a whole log that no process has open. The result is unreliable if a process
   * opens the log in the meantime.
   *
   * @throws WalOwnedException if a process has the log open
   * @throws WalFormatException if a newer release wrote the log
   * @throws WalUnavailableException if the log cannot be read
   */
  public static WalContents read(Disk disk) {
    requireNonNull(disk, "disk");
    try {
      disk.requireUnowned(WriteAheadLog.lockName());
      return scan(disk);
    } catch (DiskOwnedException e) {
      throw new WalOwnedException(disk.describe(), e.owner(), e);
    } catch (IOException e) {
      throw unreadable(disk, e);
    }
  }

  /** Like {@link #read}, for a caller that holds the directory's lock. */
  static WalContents scan(Disk disk) throws IOException {
    return new WalContents(disk, LogScan.read(disk));
  }

  private static WalUnavailableException unreadable(Disk disk, IOException why) {
    return new WalUnavailableException(
        "%s: cannot read the log: %s; fix the cause and try again".formatted(disk.describe(), why),
        why);
  }

  /** Returns the scan, or null if the directory contains no log. */
  @Nullable LogScan scan() {
    return scan;
  }

  /** Returns whether the directory contains no segments, regardless of any other files. */
  public boolean isEmpty() {
    return scan == null;
  }

  /** Returns the recovery result that opening the log would produce. */
  public Recovery recovery() {
    return scan == null ? NOTHING : scan.recovery();
  }

  /**
   * Delivers, in order, the records that opening the log would keep, and skips the lost ranges
   * listed in {@link #recovery}. Records after {@link Recovery#provenPosition} are not known to be
   * durable until the log has been opened, so do not act on them before then.
   *
   * @throws WalCorruptException if a record has become unreadable since {@link #read}; the records
   *     before it were delivered
   * @throws WalUnavailableException if reading failed
   */
  public void replay(WalVisitor visitor) {
    replay(recovery().firstPosition(), visitor);
  }

  void replay(long from, WalVisitor visitor) {
    requireNonNull(visitor, "visitor");
    if (scan == null) {
      return;
    }
    Recovery found = scan.recovery();
    try {
      new Replay(disk, found.lost(), found.nextPosition()).run(scan.segments(), from, visitor);
    } catch (IOException e) {
      throw unreadable(disk, e);
    }
  }
}
