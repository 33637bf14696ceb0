package io.quorate.raft.storage;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import io.quorate.core.wal.WalConfig;

/**
 * The immutable options of the log that the groups of a node share. Start from {@link #defaults}.
 *
 * @param wal the options of the write-ahead log; default {@link WalConfig#defaults}. Its corruption
 *     policy is ignored: a corrupt log is always opened, and the corruption is reported. A batch of
 *     entries takes 28 bytes more than its payload and must fit into {@code recordBytesMax}
 * @param cacheBytesMax the maximum bytes of recent batches that each group caches in memory,
 *     including 32 bytes of overhead per batch; default 16 MiB, 0 or more. Batches that are applied
 *     and that every responsive node has use at most a sixteenth of the cache. Batches that are not
 *     yet durable are held in addition, up to twice {@code wal.queueBytesMax()} across all groups
 */
public record RaftStoreConfig(WalConfig wal, long cacheBytesMax) {
  public RaftStoreConfig {
    requireNonNull(wal, "wal");
    Require.atLeast("cacheBytesMax", cacheBytesMax, 0);
    wal = wal.onRot(WalConfig.OnRot.REPORT);
  }

  /** Returns the default options: 64 MiB segments and a 16 MiB cache per group. */
  public static RaftStoreConfig defaults() {
    return new RaftStoreConfig(WalConfig.defaults(), 16L << 20);
  }

  /** Returns a copy with the given write-ahead log options. */
  public RaftStoreConfig wal(WalConfig wal) {
    return new RaftStoreConfig(wal, cacheBytesMax);
  }

  /** Returns a copy with the given {@link #cacheBytesMax}. */
  public RaftStoreConfig cacheBytesMax(long cacheBytesMax) {
    return new RaftStoreConfig(wal, cacheBytesMax);
  }
}
