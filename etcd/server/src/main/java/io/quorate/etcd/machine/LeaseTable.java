package io.quorate.etcd.machine;

import io.quorate.core.internal.Internal;
import io.quorate.etcd.store.Changes;
import io.quorate.etcd.store.Key;
import io.quorate.etcd.store.Store;
import io.quorate.etcd.store.Version;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * All leases with their keys. When they end is not part of the replicated state.
 *
 * @hidden
 */
@Internal
public final class LeaseTable {

  /** A lease. */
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

    /** The id. */
    public long id() {
      return id;
    }

    /** How long it lives after it was granted or renewed. */
    public long ttlSeconds() {
      return ttlSeconds;
    }

    /** How often a command has renewed it. */
    public long renewals() {
      return renewals;
    }

    /** The keys that are deleted with it, in order. */
    public List<byte[]> keys() {
      return keys.stream().sorted().map(Key::bytes).toList();
    }
  }

  /** Measures the time of leases. */
  public interface Timer {
    /** A lease was granted or renewed. */
    void begins(Lease lease);

    /** A lease was revoked. */
    void ends(Lease lease);
  }

  private final TreeMap<Long, Lease> leases = new TreeMap<>();
  private final Timer timer;

  LeaseTable(Timer timer) {
    this.timer = timer;
  }

  /** A lease; null if there is none with this id. */
  public @Nullable Lease get(long id) {
    return leases.get(id);
  }

  /** All leases, by id. */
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

  /** Moves the keys that were written between leases. */
  void follow(Changes changes) {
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
