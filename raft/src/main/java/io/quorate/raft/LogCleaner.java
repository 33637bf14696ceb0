package io.quorate.raft;

import io.quorate.core.wal.Room;
import io.quorate.raft.internal.storage.RaftStore;
import io.quorate.raft.storage.StorageException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps idle groups from pinning old segments of the shared log, which can only be deleted from its
 * oldest end.
 *
 * <p>If a group has few entries, they are rewritten at the end of the log. A group with many
 * entries is asked to compact them. If it cannot, because it has no quorum or no snapshot, they are
 * eventually rewritten too.
 *
 * <p>A group may pin the larger of two amounts: the busiest group's {@code retainBytesMax}, and the
 * total size of all live entries plus a quarter, plus one segment. The files can occupy up to three
 * more segments. A large set of entries that cannot be compacted is rewritten only when the log
 * that it pins exceeds both that limit by half and four times its own size.
 */
final class LogCleaner {
  private static final Logger LOG = LoggerFactory.getLogger(RaftServer.class);

  /**
   * The segment size divided by this value is both the number of bytes written between checks and
   * the size up to which a group's log counts as small.
   */
  private static final int SEGMENT_PARTS = 16;

  /** A large group is rewritten only if it pins more than this multiple of its own size. */
  private static final int GAIN_MIN = 4;

  private final RaftStore store;
  private final GroupStores stores;
  private final Map<Integer, JoinedGroup> groups;
  private final long segmentBytes;
  private final Executor background;
  private long checkedPosition;
  private Map<Integer, Long> sizesBefore = Map.of();
  private volatile boolean isCheckRequested;
  private volatile boolean isCleaning;

  LogCleaner(
      RaftStore store,
      GroupStores stores,
      Map<Integer, JoinedGroup> groups,
      long segmentBytes,
      Executor background) {
    this.store = store;
    this.stores = stores;
    this.groups = groups;
    this.segmentBytes = segmentBytes;
    this.background = background;
    checkedPosition = store.position();
  }

  /** Starts a background cleaning pass if one is due. Called on the consensus thread. */
  void tick() {
    if (isCleaning
        || (!isCheckRequested
            && store.position() - checkedPosition < segmentBytes / SEGMENT_PARTS)) {
      return;
    }
    checkedPosition = store.position();
    Map<Integer, Long> sizes = new HashMap<>();
    groups.forEach((id, group) -> sizes.put(id, group.replica().logBytes()));
    long retained = isCheckRequested ? 0 : retainedByBusiest(sizes);
    boolean isAfterDrop = isCheckRequested;
    isCheckRequested = false;
    if (store.logBytes() > limit(sizes, retained)) {
      isCleaning = true;
      background.execute(() -> clean(sizes, retained, isAfterDrop));
    }
  }

  /**
   * Requests a check at the next tick, so that the space of a dropped group is reclaimed without
   * waiting for further writes.
   */
  void afterDrop() {
    isCheckRequested = true;
  }

  private long retainedByBusiest(Map<Integer, Long> sizes) {
    Map<Integer, Long> before = sizesBefore;
    sizesBefore = Map.copyOf(sizes);
    return sizes.keySet().stream()
        .max(
            Comparator.comparingLong(
                id -> Math.abs(sizes.getOrDefault(id, 0L) - before.getOrDefault(id, 0L))))
        .map(groups::get)
        .map(busiest -> busiest.config().core().retainBytesMax())
        .orElse(0L);
  }

  /** Returns the maximum number of bytes of the shared log that a group may pin. */
  private long limit(Map<Integer, Long> sizes, long retained) {
    long live = sizes.values().stream().mapToLong(Long::longValue).sum();
    return Math.max(retained, live + live / 4 + segmentBytes);
  }

  private void clean(Map<Integer, Long> sizes, long retained, boolean isAfterDrop) {
    try {
      sizes.putAll(stores.openUnjoined());
      if (sizes.size() > 1 || isAfterDrop) {
        long limit = limit(sizes, retained);
        if (isAfterDrop && !store.hasRoom()) {
          unpinFromReserve(sizes);
        }
        sizes.forEach((group, size) -> unpin(group, size, limit));
        store.reclaim();
      }
    } catch (StorageException e) {
      LOG.warn("raft.reclaim.failed cause={}", e.toString());
    } finally {
      isCleaning = false;
    }
  }

  /**
   * Rewrites small groups using the reserved disk space. Dropping a group must free space even on a
   * full disk, where the other groups cannot write snapshots.
   */
  private void unpinFromReserve(Map<Integer, Long> sizes) {
    List<Integer> old =
        sizes.keySet().stream().filter(group -> store.pinnedBytes(group) > segmentBytes).toList();
    if (old.stream().mapToLong(group -> sizes.getOrDefault(group, 0L)).sum()
        <= segmentBytes / SEGMENT_PARTS) {
      old.forEach(group -> store.rewrite(group, Room.RESERVE));
    }
  }

  private void unpin(int group, long size, long limit) {
    long pinned = store.pinnedBytes(group);
    if (pinned <= limit) {
      return;
    }
    JoinedGroup joined = groups.get(group);
    boolean isOverdue = pinned > limit + limit / 2 && pinned > GAIN_MIN * size;
    if (store.hasRoom() && (size <= segmentBytes / SEGMENT_PARTS || isOverdue)) {
      store.rewrite(group, Room.NORMAL);
    } else if (joined != null) {
      long index = store.lastOlderThan(group, limit / 2);
      joined.runner().run(replica -> replica.compactSoon(index));
    }
  }
}
