package io.quorate.core.tx.log.file;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import io.quorate.core.wal.WalConfig;
import java.time.Duration;

/**
 * The memory and disk limits of a {@link FileTransactionLog}. Immutable; start from {@link
 * #defaults()}.
 *
 * <p>Memory usage is at most about {@code liveBytesMax + retainedBytesMax}, plus the buffers of the
 * write-ahead log. A transaction counts as its encoded records plus {@value Entry#BYTES_FIXED}
 * bytes. Open transactions may grow beyond {@code liveBytesMax}, because only new ones are
 * rejected.
 *
 * <p>Disk usage is at most about {@code checkpointBytes}, plus three times the memory usage, plus
 * three segments, plus the data that is appended during a checkpoint.
 *
 * @param wal the configuration of the underlying write-ahead log. It must use {@link
 *     WalConfig.OnRot#REFUSE}, because the log is the only copy. Default: 32 MiB segments and
 *     appends of up to 16 MiB
 * @param liveBytesMax the memory, in bytes, that unfinished transactions may use before new ones
 *     are rejected. Default 256 MiB; at least 64 KiB
 * @param checkpointBytes the obsolete data, in bytes, that may accumulate in the write-ahead log
 *     before a checkpoint deletes some of it. Default 64 MiB; at least two segments. A larger value
 *     means less rewriting but a slower startup
 * @param retention how long a finished transaction is retained, so that its outcome can be queried
 *     and a start with the same ID does not run again. Default 24 h; 0 or more
 * @param retainedBytesMax the memory, in bytes, that finished transactions may use before those
 *     that finished first are evicted, regardless of {@code retention}; the log then warns once.
 *     Default 64 MiB; 0 or more
 */
public record FileLogConfig(
    WalConfig wal,
    long liveBytesMax,
    long checkpointBytes,
    Duration retention,
    long retainedBytesMax) {

  private static final long LIVE_BYTES_LEAST = 64 << 10;

  private static final WalConfig WAL_DEFAULTS =
      WalConfig.defaults()
          .segmentBytes(32 << 20)
          .queueBytesMax((16 << 20) + 4096)
          .recordBytesMax(16 << 20);

  public FileLogConfig {
    requireNonNull(wal, "wal");
    requireNonNull(retention, "retention");
    if (wal.onRot() != WalConfig.OnRot.REFUSE) {
      throw new IllegalArgumentException(
          "wal.onRot: " + wal.onRot() + " (expected: REFUSE, because this log is the only copy)");
    }
    Require.atLeast("liveBytesMax", liveBytesMax, LIVE_BYTES_LEAST);
    long twoSegments = 2L * wal.segmentBytes();
    if (checkpointBytes < twoSegments) {
      throw new IllegalArgumentException(
          "checkpointBytes: %d (expected: >= %d, two segments)"
              .formatted(checkpointBytes, twoSegments));
    }
    Require.notNegative("retention", retention);
    Require.atLeast("retainedBytesMax", retainedBytesMax, 0);
  }

  /** Returns the default configuration. */
  public static FileLogConfig defaults() {
    return new FileLogConfig(WAL_DEFAULTS, 256 << 20, 64 << 20, Duration.ofHours(24), 64 << 20);
  }

  /**
   * Returns a copy with the given {@link #wal}, raising {@link #checkpointBytes} to two of its
   * segments if necessary.
   */
  public FileLogConfig withWal(WalConfig value) {
    long checkpoint = Math.max(checkpointBytes, 2L * value.segmentBytes());
    return new FileLogConfig(value, liveBytesMax, checkpoint, retention, retainedBytesMax);
  }

  /** Returns a copy with the given {@link #liveBytesMax}. */
  public FileLogConfig withLiveBytesMax(long value) {
    return new FileLogConfig(wal, value, checkpointBytes, retention, retainedBytesMax);
  }

  /** Returns a copy with the given {@link #checkpointBytes}. */
  public FileLogConfig withCheckpointBytes(long value) {
    return new FileLogConfig(wal, liveBytesMax, value, retention, retainedBytesMax);
  }

  /** Returns a copy with the given {@link #retention}. */
  public FileLogConfig withRetention(Duration value) {
    return new FileLogConfig(wal, liveBytesMax, checkpointBytes, value, retainedBytesMax);
  }

  /** Returns a copy with the given {@link #retainedBytesMax}. */
  public FileLogConfig withRetainedBytesMax(long value) {
    return new FileLogConfig(wal, liveBytesMax, checkpointBytes, retention, value);
  }
}
