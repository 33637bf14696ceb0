package io.quorate.core.tx.log.jdbc;

import io.quorate.core.internal.tx.Membership;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.log.EpochHeldException;
import io.quorate.core.tx.log.FencedException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The coordinators that hold leases through one log object. It routes each operation on an epoch to
 * the {@link ReplicaGroup} or, for a single coordinator, to {@link ExclusiveEpochs}. Thread-safe.
 */
final class LeaseHolders {
  private final Database database;
  private final SessionTimeouts timeouts;
  private final Leases leases;
  private final ExclusiveEpochs exclusive;
  private final ReplicaGroup group;

  LeaseHolders(
      Database database,
      SessionTimeouts timeouts,
      Leases leases,
      ExclusiveEpochs exclusive,
      ReplicaGroup group) {
    this.database = database;
    this.timeouts = timeouts;
    this.leases = leases;
    this.exclusive = exclusive;
    this.group = group;
  }

  Epoch acquire(String owner, Duration lease) throws EpochHeldException {
    return exclusive.acquire(owner, lease);
  }

  Optional<Membership> joinGroup(String owner, Duration lease) throws EpochHeldException {
    timeouts.follow(lease);
    return group.isSupported() ? Optional.of(group.join(owner, lease)) : Optional.empty();
  }

  void renew(Epoch epoch) throws FencedException {
    Member member = group.memberOf(epoch);
    boolean isRenewed =
        member == null
            ? database.transact("renew", connection -> leases.renew(connection, epoch))
            : group.renew(member);
    if (!isRenewed) {
      throw fenced(epoch);
    }
  }

  void release(Epoch epoch) {
    Member member = group.memberOf(epoch);
    if (member == null) {
      exclusive.release(epoch);
    } else {
      group.leave(member);
    }
  }

  /**
   * Releases the leases when the log is closed.
   *
   * @param isFlushed whether all queued appends were written; if not, the leases of replicas are
   *     left to expire
   */
  void releaseAll(boolean isFlushed) {
    if (isFlushed) {
      group.leaveAll();
    }
    exclusive.releaseAll();
  }

  /** Returns the replica that an epoch belongs to, or {@code null} for a single coordinator's. */
  @Nullable Member memberOf(Epoch epoch) {
    return group.memberOf(epoch);
  }

  boolean hasMembers() {
    return group.hasMembers();
  }

  /** Returns the highest unreleased epoch of a single coordinator, or 0 if there is none. */
  long latestAcquired() {
    return exclusive.latestAcquired();
  }

  /** Creates the exception for a rejected epoch. It queries the number of the current one. */
  FencedException fenced(Epoch epoch) {
    return new FencedException(epoch, database.query("epoch", leases::newest));
  }
}
