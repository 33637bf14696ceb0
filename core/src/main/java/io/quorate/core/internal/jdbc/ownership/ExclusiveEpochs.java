package io.quorate.core.internal.jdbc.ownership;

import io.quorate.core.internal.Require;
import io.quorate.core.internal.jdbc.connection.Database;
import io.quorate.core.internal.jdbc.connection.LogClock;
import io.quorate.core.internal.jdbc.dialect.DueSelection;
import io.quorate.core.internal.jdbc.dialect.SessionTimeouts;
import io.quorate.core.internal.jdbc.dialect.TableNames;
import io.quorate.core.internal.jdbc.dialect.TableVersion;
import io.quorate.core.internal.jdbc.query.HeadQueries;
import io.quorate.core.internal.jdbc.query.UnownedHeads;
import io.quorate.core.internal.jdbc.sql.DatabaseWork;
import io.quorate.core.internal.jdbc.sql.JdbcLoggers;
import io.quorate.core.internal.jdbc.write.AppendQueue;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.log.EpochHeldException;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.TxHead;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;

/** The epochs that single coordinators have acquired through one log object. Thread-safe. */
public final class ExclusiveEpochs {
  private static final Logger LOG = JdbcLoggers.log();

  /** Longer leases are capped, so that their expiry time cannot overflow. */
  private static final Duration LEASE_MAX = Duration.ofDays(3650);

  private final String shard;
  private final TableNames names;
  private final Database database;
  private final SessionTimeouts timeouts;
  private final Leases leases;
  private final LogClock clock;
  private final AppendQueue queue;
  private final RewindGuard guard;
  private final UnownedHeads unowned;
  private final HeadQueries queries;
  private final Set<Epoch> acquired = ConcurrentHashMap.newKeySet();

  public ExclusiveEpochs(
      String shard,
      TableNames names,
      Database database,
      SessionTimeouts timeouts,
      Leases leases,
      LogClock clock,
      AppendQueue queue,
      RewindGuard guard,
      UnownedHeads unowned) {
    this.shard = shard;
    this.names = names;
    this.database = database;
    this.timeouts = timeouts;
    this.leases = leases;
    this.clock = clock;
    this.queue = queue;
    this.guard = guard;
    this.unowned = unowned;
    queries = new HeadQueries(shard, names);
  }

  Epoch acquire(String owner, Duration lease) throws EpochHeldException {
    Epoch requested = new Epoch(owner, 0); // Validates the owner name.
    Require.positive("lease", lease);
    Duration length = lease.compareTo(LEASE_MAX) < 0 ? lease : LEASE_MAX;
    timeouts.follow(length);
    guard.check("acquire");
    Leases.Status status =
        database.transact(
            "acquire", versioned(connection -> leases.inspect(connection, requested.owner())));
    if (status instanceof Leases.Free free) {
      DatabaseWork<Leases.Status> take =
          versioned(connection -> leases.acquire(connection, requested.owner(), length));
      status =
          free.wasReleased()
              ? database.transact("acquire", take)
              : database.takeOver("acquire", take);
    }
    if (status instanceof Leases.Held(String holder, Duration remaining)) {
      throw new EpochHeldException("the log of shard " + shard, holder, remaining);
    }
    Leases.Acquired taken = (Leases.Acquired) status;
    guard.detector().onIssued(taken.epoch().number(), owner);
    clock.hold(taken.time());
    queue.forgetHeads();
    acquired.add(taken.epoch());
    // Read the clock once, so that it stores its upper bound now and not during a caller's
    // request.
    clock.now(database::update);
    LOG.info("epoch acquired: shard={} epoch={} lease={}", shard, taken.epoch(), length);
    return taken.epoch();
  }

  private <T> DatabaseWork<T> versioned(DatabaseWork<T> work) {
    return connection -> {
      TableVersion.require(connection, names);
      return work.on(connection);
    };
  }

  /** Returns the most overdue transactions, or empty if the epoch is not the current one. */
  public Optional<List<TxHead>> due(Epoch epoch, Instant now, int limit) {
    DatabaseWork<RewindGuard.Observed<Optional<List<TxHead>>>> read =
        connection -> {
          RewindGuard.Row row = guard.read(connection);
          if (row == null
              || row.number() != epoch.number()
              || epoch.number() == Epoch.NONE.number()) {
            return new RewindGuard.Observed<>(row, Optional.empty());
          }
          DueSelection selection =
              unowned.select(connection, DueSelection.ofSingleCoordinator(epoch.number()), now);
          return new RewindGuard.Observed<>(
              row, Optional.of(queries.due(connection, selection, now, limit)));
        };
    return guard.checked(() -> database.query("due", read));
  }

  void release(Epoch epoch) {
    boolean isLatest = epoch.number() == latestAcquired();
    acquired.remove(epoch);
    Instant lastTime = isLatest ? clock.release() : Instant.MAX;
    try {
      // Check for lost commits one last time. If they are why this epoch was fenced, no later poll
      // would report them.
      guard.check("release");
      database.transact(
          "release",
          connection -> {
            leases.release(connection, epoch, lastTime);
            return true;
          });
    } catch (LogUnavailableException outage) {
      LOG.warn("epoch not released: shard={} epoch={} cause={}", shard, epoch, outage.getMessage());
    }
  }

  void releaseAll() {
    acquired.forEach(this::release);
  }

  long latestAcquired() {
    return acquired.stream().mapToLong(Epoch::number).max().orElse(Epoch.NONE.number());
  }
}
