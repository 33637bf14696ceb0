package io.quorate.raft.txlog;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import java.time.Duration;

/**
 * The size and retention limits of a {@link TransactionTable}. They are set when an epoch is
 * acquired and are part of the replicated state, so the limits of the coordinator that holds the
 * epoch apply on every node.
 *
 * <p>Each node needs about {@code liveBytesMax + retainedBytesMax} of memory, and up to twice as
 * much if the state changes while a snapshot is being written. Sizes are counted as the encoded
 * records plus {@value Tx#BYTES_FIXED} bytes per transaction and {@value Tx#RECORD_BYTES_FIXED}
 * bytes per record.
 *
 * @param liveBytesMax the maximum total size of open transactions, beyond which new ones are
 *     rejected, although open ones may still grow; default 256 MiB, at least 64 KiB
 * @param retention how long an ended transaction is retained, so that its id cannot be reused and
 *     its outcome can be queried; default 24 h, 0 or more
 * @param retainedBytesMax the maximum total size of ended transactions, beyond which those that
 *     ended first are deleted even within {@code retention}; default 64 MiB, 0 or more
 */
public record TableLimits(long liveBytesMax, Duration retention, long retainedBytesMax) {
  private static final long LIVE_BYTES_MIN = 64 << 10;

  public TableLimits {
    requireNonNull(retention, "retention");
    Require.atLeast("liveBytesMax", liveBytesMax, LIVE_BYTES_MIN);
    Require.notNegative("retention", retention);
    Require.atLeast("retainedBytesMax", retainedBytesMax, 0);
  }

  /**
   * Returns the default limits: 256 MiB of open transactions, and up to 64 MiB of ended ones for 24
   * hours.
   */
  public static TableLimits defaults() {
    return new TableLimits(256 << 20, Duration.ofHours(24), 64 << 20);
  }
}
