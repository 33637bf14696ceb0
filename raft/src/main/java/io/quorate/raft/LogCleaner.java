package io.quorate.raft;

import io.quorate.core.wal.Room;
import io.quorate.raft.storage.RaftStore;
import io.quorate.raft.storage.StorageException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps quiet groups from pinning the shared log, which is deleted from its oldest end only. A
 * group with few old entries has them rewritten. One with many compacts them; if it cannot, for
 * lack of a quorum or of a snapshot, they are rewritten too.
 */
final class LogCleaner {
  private static final Logger LOG = LoggerFactory.getLogger(RaftServer.class);

  /** It looks whenever one such part of a segment was written; entries up to that size are few. */
  private static final int SEGMENT_PARTS = 16;

  /** Many entries are rewritten only if they pin so many times their size. */
  private static final int GAIN_MIN = 4;

  private final RaftStore store;
  private final GroupStores stores;
  private final Map<Integer, JoinedGroup> groups;
  private final long segmentBytes;
  private final Executor background;
  private long lookedAt;
  private Map<Integer, Long> sizesBefore = Map.of();
  private volatile boolean isAsked;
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
    lookedAt = store.position();
  }

  /** On the consensus thread. */
  void tick() {
    if (isCleaning || (!isAsked && store.position() - lookedAt < segmentBytes / SEGMENT_PARTS)) {
      return;
    }
    lookedAt = store.position();
    Map<Integer, Long> sizes = new HashMap<>();
    groups.forEach((id, group) -> sizes.put(id, group.replica().logBytes()));
    long retained = isAsked ? 0 : retainedByBusiest(sizes);
    boolean isAfterDrop = isAsked;
    isAsked = false;
    if (store.logBytes() > limit(sizes, retained)) {
      isCleaning = true;
      background.execute(() -> clean(sizes, retained, isAfterDrop));
    }
  }

  /** A group was dropped: its records are deleted without waiting for more to be written. */
  void afterDrop() {
    isAsked = true;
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

  /** How many bytes of the log may lie behind an entry. */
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

  /** A drop is how an operator frees a full disk, where no snapshot can be written. */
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
