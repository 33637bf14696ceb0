package io.quorate.core.wal;

import io.quorate.core.internal.cli.Shell;
import java.util.List;

/**
 * Thrown when records that were, or may have been, acknowledged are unreadable. Nothing was
 * changed. Restore the directory from a backup, or accept the loss and open the log with {@link
 * WalConfig.OnRot#REPORT}, which delivers the remaining records.
 */
public final class WalCorruptException extends WalException {
  private static final long serialVersionUID = 1;

  @SuppressWarnings("serial") // An immutable list of records.
  private final List<LostRange> lost;

  WalCorruptException(String directory, List<LostRange> lost) {
    super(
        "%s: cannot read %s, so acknowledged records may be lost; inspect the log with ./quorate wal verify %s"
                .formatted(directory, lost, Shell.quote(directory))
            + " (WalTool), restore a copy, or open with onRot REPORT to skip the lost"
            + " records",
        null);
    this.lost = List.copyOf(lost);
  }

  /** Returns the unreadable ranges in order. */
  public List<LostRange> lost() {
    return lost;
  }
}
