package io.quorate.core.internal.jdbc.query;

import io.quorate.core.internal.jdbc.dialect.Dialect;
import io.quorate.core.internal.jdbc.dialect.DueSelection;
import io.quorate.core.internal.jdbc.dialect.TableNames;
import io.quorate.core.internal.jdbc.sql.Columns;
import io.quorate.core.internal.jdbc.sql.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Decides how polls, scans and gauges find the due transactions that no coordinator owns.
 * Thread-safe.
 *
 * <p>The <em>complete</em> selection reads the head of every running transaction, and under a long
 * snapshot each of its old versions. The polling index avoids both, but lacks the <em>orphans</em>,
 * whose head still names an owner that has gone. An orphan's due time does not change, so one query
 * can show that the index will be sufficient for some time. Until another owner goes, each check
 * continues where the previous one ended.
 *
 * <p>A long snapshot still has costs with the index. Each start within a transaction, each finished
 * wait and each stored signal leaves an index entry that every poll passes. On PostgreSQL, each
 * append also reads all old versions of two lease rows, its replica's and the shard's. Both are
 * updated every few seconds, and the shard's also for every batch of resumed sagas. At one update
 * every 3 s, a one-hour dump leaves 1,200 versions of a row.
 */
public final class UnownedHeads {
  /** How far a check looks ahead, and thus how often it is repeated. */
  public static final Duration CHECK_INTERVAL = Duration.ofSeconds(15);

  /**
   * After this many checks, the next starts from the beginning, in case an owner has gone
   * unnoticed.
   */
  private static final int CONTINUED_MAX = 8;

  /** Until {@code expiry}, {@code cheapest} finds the same due transactions as {@code complete}. */
  private record Check(
      DueSelection complete, DueSelection cheapest, Instant expiry, int continued) {
    boolean holds(DueSelection wanted, Instant now) {
      return complete.equals(wanted) && now.isBefore(expiry);
    }

    /** Returns whether it found no orphan, and polls have followed it without a long gap. */
    boolean canContinue(DueSelection wanted, Instant now) {
      return holds(wanted, now.minus(CHECK_INTERVAL))
          && !cheapest.equals(complete)
          && continued < CONTINUED_MAX;
    }
  }

  private final String shard;
  private final TableNames names;
  private final AtomicReference<@Nullable Check> latest = new AtomicReference<>();

  public UnownedHeads(String shard, TableNames names) {
    this.shard = shard;
    this.names = names;
  }

  /** Returns the cheapest selection that finds everything in {@code complete} that is due now. */
  public DueSelection select(Connection connection, DueSelection complete, Instant now)
      throws SQLException {
    Check known = latest.get();
    if (known != null && known.holds(complete, now)) {
      return known.cheapest();
    }
    Check previous = known != null && known.canContinue(complete, now) ? known : null;
    Instant from = previous == null ? Instant.MIN : previous.expiry();
    Instant expiry = now.plus(CHECK_INTERVAL);
    // Stored first, so that a check that times out is not repeated by every poll.
    Check begun = new Check(complete, complete, expiry, 0);
    if (!latest.compareAndSet(known, begun)
        || !names.dialect().hasIndex(connection, names, DueSelection.POLLING_INDEX)
        || hasOrphan(connection, complete, from, expiry)) {
      return complete;
    }
    DueSelection indexed = names.dialect().pollingIndex();
    Check passed =
        new Check(complete, indexed, expiry, previous == null ? 0 : previous.continued() + 1);
    return latest.compareAndSet(begun, passed) ? indexed : complete;
  }

  /** Makes the next selection check for all orphans again, as it must when an owner has gone. */
  public void invalidate() {
    latest.set(null);
  }

  /** Returns the selection of this process's polls. If it does not poll, orphans are left out. */
  DueSelection current(Instant now) {
    Check known = latest.get();
    return known != null && now.isBefore(known.expiry().plus(CHECK_INTERVAL))
        ? known.cheapest()
        : DueSelection.RELEASED;
  }

  private boolean hasOrphan(
      Connection connection, DueSelection complete, Instant dueFrom, Instant dueBy)
      throws SQLException {
    Dialect dialect = names.dialect();
    String sql =
        "select 1 from %s where shard = ? and due between ? and ? and held > 0 and %s order by due %s"
            .formatted(
                dialect.indexed(names.head(), complete.index()),
                complete.condition(),
                dialect.limit(1));
    List<Object> parameters =
        new ArrayList<>(List.of(shard, Columns.seconds(dueFrom), Columns.seconds(dueBy)));
    parameters.addAll(complete.values());
    return dialect.readInIndexOrder(
        connection, on -> Statements.exists(on, sql, parameters.toArray()));
  }
}
