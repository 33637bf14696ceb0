package io.quorate.etcd.machine;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * When the leases end, as this node measures it. Only the leader acts on it. A new one gives each
 * lease its whole time again: it does not know what its predecessor has promised last.
 */
final class LeaseClock {
  private static final long SECOND_NANOS = 1_000_000_000;

  /** A lease and the time at which it ends. */
  private record End(long nanos, long lease) implements Comparable<End> {
    @Override
    public int compareTo(End that) {
      int order = Long.compare(nanos - that.nanos, 0);
      return order != 0 ? order : Long.compare(lease, that.lease);
    }
  }

  private final Map<Long, End> ends = new HashMap<>();
  private final TreeSet<End> order = new TreeSet<>();

  /** The lease has its whole time from {@code now} on, and {@code extraNanos} more. */
  void begin(long lease, long ttlSeconds, long now, long extraNanos) {
    end(lease);
    // Longer than this process runs, and short enough to be compared.
    long nanos = Math.min(ttlSeconds, Integer.MAX_VALUE) * SECOND_NANOS + extraNanos;
    End end = new End(now + nanos, lease);
    ends.put(lease, end);
    order.add(end);
  }

  void end(long lease) {
    End end = ends.remove(lease);
    if (end != null) {
      order.remove(end);
    }
  }

  void clear() {
    ends.clear();
    order.clear();
  }

  /** Whether a lease has ended, or does not exist. */
  boolean isOver(long lease, long now) {
    End end = ends.get(lease);
    return end == null || end.nanos - now <= 0;
  }

  /** The whole seconds that are left. */
  long secondsLeft(long lease, long now) {
    End end = ends.get(lease);
    return end == null ? 0 : Math.max(0, (end.nanos - now) / SECOND_NANOS);
  }

  /** The leases that have ended, the earliest first; at most {@code max}. */
  List<Long> over(long now, int max) {
    List<Long> over = new ArrayList<>();
    for (End each : order) {
      if (each.nanos - now > 0 || over.size() == max) {
        break;
      }
      over.add(each.lease);
    }
    return over;
  }
}
