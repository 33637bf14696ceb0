package io.quorate.etcd.internal.machine;

import io.quorate.etcd.internal.store.Changes;
import io.quorate.etcd.internal.store.Key;
import io.quorate.etcd.internal.store.Store;
import io.quorate.etcd.internal.store.Version;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The replicated leases and the keys attached to them. Deadlines are local to each node, and are
 * tracked by a {@link Timer}.
 */
public final class LeaseTable {

  /** The replicated state of one lease. */
  public static final class Lease {
    private final long id;
    private final long ttlSeconds;
    private final Set<Key> keys = new HashSet<>();
    private long renewals;

    private Lease(long id, long ttlSeconds, long renewals) {
      this.id = id;
      this.ttlSeconds = ttlSeconds;
      this.renewals = renewals;
    }

    /** Returns the lease id. */
    public long id() {
      return id;
    }

    /** Returns the TTL, which restarts with each renewal. */
    public long ttlSeconds() {
      return ttlSeconds;
    }

    /**
     * Returns the number of renewals applied from the log. The leader's local renewals do not
     * count.
     */
    public long renewals() {
      return renewals;
    }

    /** Returns the attached keys in key order. They are deleted when the lease is revoked. */
    public List<byte[]> keys() {
      return keys.stream().sorted().map(Key::bytes).toList();
    }
  }

  /** A listener that tracks lease deadlines. */
  public interface Timer {
    /** Called when a lease is granted, renewed or restored from a snapshot. */
    void begins(Lease lease);

    /** Called when a lease is revoked. */
    void ends(Lease lease);
  }

  private final TreeMap<Long, Lease> leases = new TreeMap<>();
  private final Timer timer;

  LeaseTable(Timer timer) {
    this.timer = timer;
  }

  /** Returns the lease with this id, or null if there is none. */
  public @Nullable Lease get(long id) {
    return leases.get(id);
  }

  /** Returns all leases, ordered by id. */
  public Collection<Lease> all() {
    return leases.values();
  }

  Lease grant(long id, long ttlSeconds) {
    return add(id, ttlSeconds, 0);
  }

  Lease add(long id, long ttlSeconds, long renewals) {
    Lease lease = new Lease(id, ttlSeconds, renewals);
    leases.put(id, lease);
    timer.begins(lease);
    return lease;
  }

  void renew(Lease lease) {
    lease.renewals++;
    timer.begins(lease);
  }

  void revoke(Lease lease) {
    leases.remove(lease.id);
    timer.ends(lease);
  }

  void clear() {
    leases.clear();
  }

  /**
   * Detaches each written or deleted key from its previous lease, and attaches it to its new one.
   */
  void updateAttachments(Changes changes) {
    Store store = changes.store();
    for (Version each : new ArrayList<>(changes.written())) {
      Version before = store.before(each);
      if (before != null && before.lease() != each.lease()) {
        detach(before);
      }
      attach(each);
    }
  }

  private void detach(Version version) {
    Lease lease = leases.get(version.lease());
    if (lease != null) {
      lease.keys.remove(new Key(version.key()));
    }
  }

  void attach(Version version) {
    Lease lease = leases.get(version.lease());
    if (lease != null && version.isLive()) {
      lease.keys.add(new Key(version.key()));
    }
  }
}
