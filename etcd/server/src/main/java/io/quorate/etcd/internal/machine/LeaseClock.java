package io.quorate.etcd.internal.machine;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Tracks lease deadlines on this node's monotonic clock. Deadlines are not replicated, and only the
 * leader acts on them. A new leader restarts the full TTL of every lease, because it has no record
 * of the renewals that its predecessor acknowledged locally.
 */
final class LeaseClock {
  private static final long SECOND_NANOS = 1_000_000_000;

  private record Deadline(long nanos, long lease) implements Comparable<Deadline> {
    @Override
    public int compareTo(Deadline that) {
      int order = Long.compare(nanos - that.nanos, 0);
      return order != 0 ? order : Long.compare(lease, that.lease);
    }
  }

  private final Map<Long, Deadline> deadlines = new HashMap<>();
  private final TreeSet<Deadline> order = new TreeSet<>();

  /** Sets the deadline of a lease to {@code now} plus its TTL plus {@code extraNanos}. */
  void begin(long lease, long ttlSeconds, long now, long extraNanos) {
    end(lease);
    // Cap the TTL at about 68 years, so that differences of deadlines cannot overflow.
    long nanos = Math.min(ttlSeconds, Integer.MAX_VALUE) * SECOND_NANOS + extraNanos;
    Deadline end = new Deadline(now + nanos, lease);
    deadlines.put(lease, end);
    order.add(end);
  }

  void end(long lease) {
    Deadline end = deadlines.remove(lease);
    if (end != null) {
      order.remove(end);
    }
  }

  void clear() {
    deadlines.clear();
    order.clear();
  }

  /** Returns whether a lease has expired or does not exist. */
  boolean isExpired(long lease, long now) {
    Deadline end = deadlines.get(lease);
    return end == null || end.nanos - now <= 0;
  }

  /** Returns the remaining TTL, rounded down to seconds. */
  long secondsLeft(long lease, long now) {
    Deadline end = deadlines.get(lease);
    return end == null ? 0 : Math.max(0, (end.nanos - now) / SECOND_NANOS);
  }

  /** Returns the ids of up to {@code max} expired leases, earliest deadline first. */
  List<Long> expiredIds(long now, int max) {
    List<Long> expiredIds = new ArrayList<>();
    for (Deadline each : order) {
      if (each.nanos - now > 0 || expiredIds.size() == max) {
        break;
      }
      expiredIds.add(each.lease);
    }
    return expiredIds;
  }
}
