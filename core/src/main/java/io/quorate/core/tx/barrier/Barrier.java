package io.quorate.core.tx.barrier;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.DataSources;
import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.core.internal.tx.call.CallbackFailures;
import io.quorate.core.internal.tx.call.Exchange;
import io.quorate.core.internal.tx.call.ExchangeLog;
import io.quorate.core.internal.tx.database.MySqlServer;
import io.quorate.core.internal.tx.database.ServerSession;
import io.quorate.core.retry.Retry;
import io.quorate.core.time.Ticker;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Receipt;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.internal.SqlScript;
import io.quorate.core.tx.remote.ForeignText;
import io.quorate.core.tx.sql.SqlFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Makes a participant idempotent: its work takes effect at most once per branch and phase, even if
 * calls are duplicated, reordered or sent by a replaced coordinator. The barrier keeps one row per
 * branch, and writes it in the same database transaction as the work:
 *
 * <pre>
 *   none ──try──▶ tried ──confirm──▶ confirmed
 *     │             └─────cancel───▶ cancelled
 *     ├──try, work refuses──▶ refused      a later try is refused
 *     └──cancel──▶ cancelled before        a later try is refused
 * </pre>
 *
 * {@link BarrierResult} lists the result of every call in every state. In a saga, a step is a try
 * and its compensation is a cancel.
 *
 * <p><b>Concurrency.</b> Each transition is a single compare-and-set on the row. A cancel that
 * overtakes an uncommitted try blocks on the row's key until that try commits or rolls back. The
 * barrier is correct at READ COMMITTED, REPEATABLE READ and SERIALIZABLE. At the latter two, the
 * database may report a serialization failure, which {@link #execute} retries.
 *
 * <p><b>Commits.</b> The work must not commit. If it does and then fails or refuses, its effect is
 * unknown: every later call for the branch, including a cancel, fails without running its work.
 *
 * <p><b>Fencing.</b> The row stores the newest epoch that has called for the branch, and calls from
 * older epochs are rejected.
 *
 * <p><b>Interrupts.</b> If an interrupt closes a PostgreSQL connection during a call, the barrier
 * cancels the session's statement in the background. The thread stays interrupted.
 *
 * <p>Immutable and thread-safe.
 */
public final class Barrier {

  /** The default table name. */
  public static final String TABLE = "tx_barrier";

  private static final Retry RETRY =
      Retry.exponential(Duration.ofMillis(2), Duration.ofMillis(200)).attempts(12);

  /**
   * How long lock timeouts are retried. A single lock wait takes 50 s by default on MySQL, and the
   * coordinator retries the call anyway.
   */
  private static final Duration BLOCKED_MAX = Duration.ofSeconds(30);

  private final String table;
  private final BarrierDialect dialect;
  private final BranchRows rows;
  private final BranchStates states;

  private Barrier(BarrierDialect dialect, String table) {
    this.table = SqlScript.requireIdentifier("table", table);
    this.dialect = dialect;
    this.rows = new BranchRows(table, dialect);
    this.states = new BranchStates(rows, dialect);
  }

  /** Returns a barrier for PostgreSQL 12 or later that uses the table {@value #TABLE}. */
  public static Barrier postgres() {
    return postgres(TABLE);
  }

  /**
   * Returns a barrier for PostgreSQL 12 or later.
   *
   * @param table the table name: a lower-case identifier of at most 40 characters
   */
  public static Barrier postgres(String table) {
    return new Barrier(BarrierDialect.POSTGRESQL, table);
  }

  /** Returns a barrier for H2 2.2 or later, in any mode, that uses the table {@value #TABLE}. */
  public static Barrier h2() {
    return h2(TABLE);
  }

  /**
   * Returns a barrier for H2 2.2 or later, in any mode.
   *
   * @param table the table name: a lower-case identifier of at most 40 characters
   */
  public static Barrier h2(String table) {
    return new Barrier(BarrierDialect.H2, table);
  }

  /**
   * Returns a barrier for MariaDB 10.6 or later with InnoDB that uses the table {@value #TABLE}.
   */
  public static Barrier mariaDb() {
    return mariaDb(TABLE);
  }

  /**
   * Returns a barrier for MariaDB 10.6 or later with InnoDB.
   *
   * @param table the table name: a lower-case identifier of at most 40 characters
   */
  public static Barrier mariaDb(String table) {
    return new Barrier(BarrierDialect.INNODB, table);
  }

  /** Returns a barrier for MySQL 8.0.30 or later that uses the table {@value #TABLE}. */
  public static Barrier mysql() {
    return mysql(TABLE);
  }

  /**
   * Returns a barrier for MySQL 8.0.30 or later. The work must write only to InnoDB tables.
   *
   * @param table the table name: a lower-case identifier of at most 40 characters
   */
  public static Barrier mysql(String table) {
    return new Barrier(BarrierDialect.INNODB, table);
  }

  /**
   * Creates the barrier's tables if they do not exist, and leaves existing ones unchanged. For
   * schema migrations, the same statements are available as resources in this package.
   *
   * @param connection a connection in autocommit mode, unless the caller commits afterwards
   */
  public void createTable(Connection connection) throws SQLException {
    SqlScript.of(Barrier.class, dialect.schema(), Map.of("table", table)).run(connection);
  }

  /**
   * Runs the work within the caller's database transaction, if the state of the branch allows it.
   * The result takes effect only when the caller commits. It issues no receipt; see {@link
   * #decide}.
   *
   * <p>If this method throws, it rolls back its own changes, and the caller's transaction can
   * continue as far as the database allows. A serialization failure or deadlock rolls back the
   * whole transaction; if the work swallowed that exception, this method detects the rollback and
   * throws with SQLSTATE 40001.
   *
   * @param connection a connection with autocommit off
   * @param encode encodes the result, which is stored in the row and returned to duplicate calls
   * @param decode decodes a stored result
   * @throws Refusal if the work of a confirm or cancel threw it; a refused try returns {@link
   *     BarrierResult.Refused} instead
   * @throws SQLException if the work or one of the barrier's statements failed
   * @throws IllegalArgumentException if autocommit is on
   */
  public <T> BarrierResult<T> run(
      Connection connection,
      BranchRef ref,
      Function<? super T, byte[]> encode,
      Function<byte[], ? extends T> decode,
      SqlWork<? extends T> work)
      throws SQLException {
    return this.<T>decide(connection, ref, encode, decode, work).result();
  }

  /**
   * Runs the work like {@link #run}, and also returns its receipt, which a guarded step needs.
   * Issue it only after the commit:
   *
   * <pre>{@code
   * var decision = barrier.decide(connection, ref, encode, decode, work);
   * connection.commit();
   * decision.receipt().issue(ref);
   * }</pre>
   */
  public <T> BarrierDecision<T> decide(
      Connection connection,
      BranchRef ref,
      Function<? super T, byte[]> encode,
      Function<byte[], ? extends T> decode,
      SqlWork<? extends T> work)
      throws SQLException {
    requireNonNull(ref, "ref");
    if (connection.getAutoCommit()) {
      throw new IllegalArgumentException(
          "connection: autocommit is on; call setAutoCommit(false), so that the work"
              + " and the barrier's row commit together");
    }
    ServerSession session = dialect.session(connection);
    Savepoint before;
    try {
      before = connection.setSavepoint();
    } catch (SQLException failure) {
      throw MySqlServer.abortOnSwitchover(connection, failure);
    }
    try {
      BarrierDecision<T> decision =
          apply(connection, ref, encode, decode, work, /* ownsTransaction= */ false);
      if (decision.receipt() == Receipt.APPLIED) {
        Attempt.onHandled(ref);
      }
      return decision;
    } catch (Throwable e) {
      try {
        connection.rollback(before);
      } catch (Throwable lost) {
        // The savepoint is gone: the database has rolled back the whole transaction, or the
        // connection is lost. Roll back again, so that the caller cannot commit statements that
        // the work ran afterwards, without the barrier's row.
        rollBack(connection, e);
        e.addSuppressed(lost);
      }
      throw e;
    } finally {
      session.cancelIfAbandoned();
    }
  }

  /**
   * Runs the work in a new database transaction, if the state of the branch allows it, and returns
   * the verdict for the coordinator. It also issues the {@link Receipt}. Serialization failures,
   * deadlocks and lock timeouts are retried, up to 12 attempts in total (lock timeouts only during
   * the first 30 s), so the work may run again after a rollback.
   *
   * <p>If the work throws {@link Refusal}, it is rolled back and the result is {@link Verdict.No}.
   * The refusal of a try is stored, so that duplicates receive the same verdict. A database failure
   * yields {@link Verdict.Unknown}, including a failure during COMMIT: if the commit did succeed,
   * the next attempt finds the row. Any other exception from the work is rethrown after a rollback.
   *
   * <p>Spring's {@code JdbcClient} and {@code JdbcTemplate} on the same data source join the
   * transaction. JPA cannot: use {@link #run} in a Spring transaction, or the starter's {@code
   * Branch} annotation.
   *
   * @param work performs the changes and returns the encoded result; {@link SqlChanges} needs fewer
   *     round trips than a lambda
   */
  public Verdict execute(DataSource dataSource, BranchRef ref, SqlWork<byte[]> work) {
    ExchangeLog.Entry entry =
        Attempt.begin(requireNonNull(ref, "ref"), Exchange.Request.local(dataSource));
    try {
      Ended ended = executeWithRetries(dataSource, ref, work);
      entry.end(ended.receipt(), ended.verdict());
      return ended.verdict();
    } catch (RuntimeException | Error thrown) {
      entry.end(
          Receipt.ROLLED_BACK,
          new Verdict.Unknown(ForeignText.reason(CallbackFailures.printable(thrown))));
      throw thrown;
    }
  }

  /** The result of a transaction that has ended. One whose commit is in doubt has no receipt. */
  private record Ended(Verdict verdict, @Nullable Receipt receipt) {
    static Ended notDone(@Nullable String why) {
      return new Ended(new Verdict.Unknown("not done: " + why), Receipt.ROLLED_BACK);
    }
  }

  private Ended executeWithRetries(DataSource dataSource, BranchRef ref, SqlWork<byte[]> work) {
    long startNanos = Ticker.system().nanos();
    for (int attempt = 1; ; attempt++) {
      try {
        return executeOnce(dataSource, ref, work);
      } catch (UnfinishedWorkException inDoubt) {
        return new Ended(new Verdict.Unknown(String.valueOf(inDoubt.getMessage())), null);
      } catch (SQLException failure) {
        SqlFailures kind = SqlFailures.of(failure);
        boolean isRetryable =
            kind == SqlFailures.CONTENTION
                || (kind == SqlFailures.BLOCKED
                    && Ticker.system().nanos() - startNanos < BLOCKED_MAX.toNanos())
                || kind == SqlFailures.DUPLICATE
                || SqlFailures.isReadOnly(failure);
        if (!isRetryable || !RETRY.allowsAfter(attempt)) {
          return Ended.notDone(failure.getMessage());
        }
        try {
          Thread.sleep(
              RETRY.pauseAfter(attempt, ref.key().hashCode() + Thread.currentThread().threadId()));
        } catch (InterruptedException stop) {
          Thread.currentThread().interrupt();
          return Ended.notDone("interrupted before the next attempt");
        }
      }
    }
  }

  private Ended executeOnce(DataSource dataSource, BranchRef ref, SqlWork<byte[]> work)
      throws SQLException {
    try (Connection connection = DataSources.connect(dataSource)) {
      ServerSession session = dialect.session(connection);
      boolean autoCommit = connection.getAutoCommit();
      try {
        if (work instanceof SqlChanges changes && rows.supportsSingleRoundTrip(ref)) {
          Optional<Ended> done = commitInOneRoundTrip(connection, ref, changes);
          if (done.isPresent()) {
            return done.get();
          }
        }
        connection.setAutoCommit(false);
        SqlWork<byte[]> bound = SpringBinding.around(dataSource, work);
        return commit(connection, ref, decideInOwnTransaction(connection, ref, bound));
      } catch (Throwable e) {
        rollBack(connection, e);
        if (e instanceof SQLException failure) {
          SqlFailures.evictIfReadOnly(connection, failure);
        }
        throw e;
      } finally {
        session.cancelIfAbandoned();
        restore(connection, autoCommit);
      }
    }
  }

  /**
   * Attempts the PostgreSQL fast path. It runs with autocommit on, because the message contains its
   * own BEGIN where it needs one, and a BEGIN from the driver would cost another packet.
   *
   * @return the verdict, or empty if a statement failed and was rolled back; the caller then
   *     repeats the statements one at a time to find the cause
   */
  private Optional<Ended> commitInOneRoundTrip(
      Connection connection, BranchRef ref, SqlChanges work) throws SQLException {
    connection.setAutoCommit(true);
    try {
      rows.commitInOneRoundTrip(connection, ref, work);
      return Optional.of(new Ended(new Verdict.Ok(work.answer()), Receipt.APPLIED));
    } catch (SQLException failure) {
      rollBack(connection, failure);
      // After a lost connection the outcome is unknown; otherwise fall back to separate
      // statements. That is safe even if the transaction did commit, because they would find the
      // branch's row.
      return SqlFailures.of(failure) == SqlFailures.CONNECTION && !SqlFailures.isReadOnly(failure)
          ? Optional.of(unknownCommitOutcome(failure))
          : Optional.empty();
    }
  }

  private static Ended unknownCommitOutcome(SQLException failure) {
    return new Ended(new Verdict.Unknown("COMMIT got no answer: " + failure.getMessage()), null);
  }

  /** Stores the result if the work ran, and commits. On PostgreSQL both take one round trip. */
  private Ended commit(Connection connection, BranchRef ref, BarrierDecision<byte[]> decision)
      throws SQLException {
    BarrierResult<byte[]> result = decision.result();
    boolean isOneMessage = dialect == BarrierDialect.POSTGRESQL;
    if (!isOneMessage && result instanceof BarrierResult.Ran<byte[]>(byte[] answer)) {
      rows.storeResult(connection, ref, answer);
    }
    try {
      if (isOneMessage && result instanceof BarrierResult.Ran<byte[]>(byte[] answer)) {
        rows.commitResult(connection, ref, answer);
      } else {
        dialect.commit(connection);
      }
    } catch (SQLException failure) {
      if (SqlFailures.commitWasRefused(failure)) {
        throw failure;
      }
      // Roll back explicitly. If the failure came before the COMMIT, the transaction is still
      // open, and restoring autocommit would commit it.
      rollBack(connection, failure);
      return unknownCommitOutcome(failure);
    }
    return new Ended(result.toVerdict(Function.identity()), decision.receipt());
  }

  /**
   * Runs {@link #apply} in a transaction that the barrier owns. No savepoint is needed: a refusal
   * rolls back the whole transaction, and a refused try is then recorded in a new one.
   */
  private BarrierDecision<byte[]> decideInOwnTransaction(
      Connection connection, BranchRef ref, SqlWork<byte[]> work) throws SQLException {
    Function<byte[], byte[]> same = Function.identity();
    try {
      return apply(connection, ref, same, same, work, /* ownsTransaction= */ true);
    } catch (Refusal refusal) {
      connection.rollback();
      return BarrierDecision.of(
          ref.phase() == Phase.TRY
              ? recordRefusal(connection, ref, refusal.reason())
              : new BarrierResult.Refused<>(refusal.reason()));
    }
  }

  /**
   * Records the refusal of a try whose work was rolled back. If a concurrent call has created the
   * row since the rollback, that row determines the result instead.
   */
  private BarrierResult<byte[]> recordRefusal(Connection connection, BranchRef ref, String reason)
      throws SQLException {
    Optional<BarrierResult<byte[]>> decided = states.advance(connection, ref);
    if (decided.isPresent()) {
      return decided.get();
    }
    rows.storeRefusal(connection, ref, reason);
    return new BarrierResult.Refused<>(reason);
  }

  /**
   * Applies the call's state transition to the branch's row, and runs the work if it succeeds.
   *
   * @param ownsTransaction whether the barrier began the transaction; if so, the caller handles a
   *     refusal, and {@link #commit} stores the result
   */
  private <T> BarrierDecision<T> apply(
      Connection connection,
      BranchRef ref,
      Function<? super T, byte[]> encode,
      Function<byte[], ? extends T> decode,
      SqlWork<? extends T> work,
      boolean ownsTransaction)
      throws SQLException {
    Optional<BarrierResult<byte[]>> decided = states.advance(connection, ref);
    if (decided.isEmpty()) {
      if (ownsTransaction) {
        return BarrierDecision.of(new BarrierResult.Ran<>(work.on(connection)));
      }
      return BarrierDecision.of(
          ref.phase() == Phase.TRY
              ? this.<T>runTry(connection, ref, encode, work)
              : this.<T>run(connection, ref, encode, work));
    }
    BarrierResult<T> result =
        switch (decided.get()) {
          case BarrierResult.Ran<byte[]> ran -> new BarrierResult.Ran<>(decode.apply(ran.value()));
          case BarrierResult.Duplicate<byte[]> stored ->
              new BarrierResult.Duplicate<>(decode.apply(stored.value()));
          case BarrierResult.Refused<byte[]> refused ->
              new BarrierResult.Refused<>(refused.reason());
          case BarrierResult.EmptyCancel<byte[]> empty -> new BarrierResult.EmptyCancel<>();
          case BarrierResult.Hanging<byte[]> hanging -> new BarrierResult.Hanging<>();
          case BarrierResult.Conflict<byte[]> conflict ->
              new BarrierResult.Conflict<>(conflict.fact());
          case BarrierResult.StaleEpoch<byte[]> stale ->
              new BarrierResult.StaleEpoch<>(stale.newest());
          case BarrierResult.TooOld<byte[]> tooOld -> new BarrierResult.TooOld<>();
        };
    return BranchStates.isRepeatedEmptyCancel(decided.get())
        ? new BarrierDecision<>(result, Receipt.EMPTY)
        : BarrierDecision.of(result);
  }

  private <T> BarrierResult<T> run(
      Connection connection,
      BranchRef ref,
      Function<? super T, byte[]> encode,
      SqlWork<? extends T> work)
      throws SQLException {
    T value = work.on(connection);
    rows.storeResult(connection, ref, encode.apply(value));
    return new BarrierResult.Ran<>(value);
  }

  /** Runs a try under a savepoint, so that a refusal rolls back the work but keeps the row. */
  private <T> BarrierResult<T> runTry(
      Connection connection,
      BranchRef ref,
      Function<? super T, byte[]> encode,
      SqlWork<? extends T> work)
      throws SQLException {
    Savepoint rowOnly = connection.setSavepoint();
    try {
      return run(connection, ref, encode, work);
    } catch (Refusal refusal) {
      try {
        connection.rollback(rowOnly);
      } catch (SQLException lost) {
        throw SqlFailures.of(lost) == SqlFailures.OTHER
            ? new SQLException(
                "the transaction was rolled back while the work ran, or the work committed it",
                "40001",
                lost)
            : lost;
      }
      rows.storeRefusal(connection, ref, refusal.reason());
      return new BarrierResult.Refused<>(refusal.reason());
    }
  }

  /**
   * Rolls back even in autocommit mode, where an explicit BEGIN may have left a transaction open.
   */
  static void rollBack(Connection connection, Throwable cause) {
    try {
      connection.setAutoCommit(false);
      connection.rollback();
    } catch (Throwable broken) {
      if (broken instanceof SQLException) {
        cause.addSuppressed(broken);
      }
      // Discard the connection. The transaction may still be open, and restoring autocommit would
      // commit it. Group Replication rejects a ROLLBACK during a switchover, but allows that.
      try (connection) {
        SqlFailures.evict(connection);
      } catch (SQLException lost) {
        cause.addSuppressed(lost);
      }
    }
  }

  static void restore(Connection connection, boolean autoCommit) {
    try {
      connection.setAutoCommit(autoCommit);
    } catch (SQLException lost) {
      // The data source detects a broken connection; the verdict stays valid.
    }
  }

  String table() {
    return table;
  }

  BarrierDialect dialect() {
    return dialect;
  }
}
