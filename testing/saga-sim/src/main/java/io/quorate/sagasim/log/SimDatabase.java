package io.quorate.sagasim.log;

import io.quorate.core.internal.tx.log.RewindDetector;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.machine.ProtocolId;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A database server with an asynchronous standby. The statements of its logs are atomic and
 * thread-safe; the methods that inject faults or inspect it are for a single thread.
 */
public final class SimDatabase {
  /**
   * The transactions that a failover has affected.
   *
   * @param records those that lost records or signals
   * @param claims those that lost a fencing token
   * @param revived the numbers of the members whose removal was lost
   */
  public record Loss(Set<TxId> records, Set<TxId> claims, Set<Long> revived) {}

  final Object lock = new Object();
  final InstantSource clock;
  final List<LocalTransaction> uncommitted = new ArrayList<>();
  Tables tables = new Tables();
  Predicate<BranchRef> barrierHasWork = _ -> false;

  private final Consumer<TxId> onCommit;
  private @Nullable Tables standby;
  private int failovers;
  private long identities;
  private long highestLost;
  private boolean isRewound;

  /**
   * Creates an empty database.
   *
   * @param clock never goes backwards
   * @param onCommit receives the ID of a transaction whenever its history has grown
   */
  public SimDatabase(InstantSource clock, Consumer<TxId> onCommit) {
    this.clock = clock;
    this.onCommit = onCommit;
  }

  /** Adds a barrier's table, given the test of whether it holds the work of an action. */
  public void addBarrier(Predicate<BranchRef> hasWork) {
    barrierHasWork = hasWork;
  }

  /** Begins a local transaction, on a connection that can only commit, roll back and close. */
  public Connection begin() {
    LocalTransaction local = new LocalTransaction(this);
    uncommitted.add(local);
    return (Connection)
        Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {Connection.class}, local);
  }

  /** Inserts due sagas of a definition that no replica has, without reporting their commits. */
  public void insertBacklog(int sagas) {
    byte[] body = new ProtocolId("saga", "removed", 1).encode();
    Instant now = clock.instant();
    for (int i = 0; i < sagas; i++) {
      TxId tx = new TxId("removed-" + i);
      var begin =
          new LogRecord(tx, 0, LogRecord.Kind.BEGIN, LogRecord.Force.FORCED, now, Set.of(), body);
      tables.append(0, 0, List.of(begin), now);
    }
  }

  /** Deletes a transaction with its signals if it has ended, and returns whether it did. */
  public boolean purge(TxId tx) {
    TxRow row = tables.transactions.get(tx);
    if (row == null || row.status() != TxHead.Status.ENDED) {
      return false;
    }
    tables.transactions.remove(tx);
    tables.slots.keySet().removeIf(key -> key.tx().equals(tx));
    return true;
  }

  /** Stops replication, so that the next {@link #failOver} loses all commits from now on. */
  public void stopReplication() {
    standby = tables.copy();
  }

  /** Promotes the standby, and aborts all local transactions. */
  public Loss failOver() {
    Tables primary = tables;
    tables = Objects.requireNonNullElse(standby, primary);
    standby = null;
    failovers++;
    isRewound = true;
    uncommitted.clear();
    Loss loss = new Loss(new TreeSet<>(), new TreeSet<>(), new TreeSet<>(tables.members.keySet()));
    loss.revived().removeAll(primary.members.keySet());
    highestLost = Math.max(highestLost, primary.counter);
    for (TxRow row : primary.transactions.values()) {
      TxRow kept = tables.transactions.get(row.tx());
      if (kept == null || kept.records().size() < row.records().size()) {
        loss.records().add(row.tx());
      }
      if (kept == null || kept.token() != row.token()) {
        loss.claims().add(row.tx());
      }
    }
    primary.slots.keySet().stream()
        .filter(key -> !tables.slots.containsKey(key))
        .forEach(key -> loss.records().add(key.tx()));
    return loss;
  }

  /** Follows the runbook for a loss that no coordinator has survived to detect. */
  public void raiseCounterIfBehind() {
    tables.counter = Math.max(tables.counter, highestLost);
  }

  /** Returns whether no replica has repaired the log since the last failover. */
  public boolean isRewound() {
    return isRewound;
  }

  /** Returns the committed records of a transaction. */
  public List<LogRecord> read(TxId tx) {
    return tables.read(tx);
  }

  /** Returns whether a current member owns the transaction with this fencing token. */
  public boolean isOwnedWith(TxId tx, long token) {
    TxRow row = tables.transactions.get(tx);
    return row != null && row.token() == token && tables.members.containsKey(row.holder());
  }

  void append(long owner, long token, List<LogRecord> records, Instant now) {
    tables.append(owner, token, records, now);
    onCommit.accept(records.getFirst().tx());
  }

  /** Returns whether an open local transaction has locked the row with this key. */
  boolean isLocked(Object key) {
    return uncommitted.stream().anyMatch(local -> local.hasLocked(key));
  }

  long newIdentity() {
    return ++identities;
  }

  RewindDetector.Reading reading() {
    return new RewindDetector.Reading(
        "simulated", "server-" + failovers, tables.counter, tables.renewals, tables.holder);
  }

  void repair(RewindDetector.Reading highest) {
    if (!RewindDetector.isRepaired(tables.counter, highest)) {
      tables.counter = Math.max(tables.counter, highest.counter()) + RewindDetector.TOKEN_GAP;
      tables.removeAllMembers();
      uncommitted.clear();
      isRewound = false;
    }
  }
}
