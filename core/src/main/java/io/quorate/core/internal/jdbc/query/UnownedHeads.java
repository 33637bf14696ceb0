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
 * can show that the index will be sufficient for some time. That holds until another owner goes.
 */
public final class UnownedHeads {
  /** How far a check looks ahead, and thus how often it is repeated. */
  public static final Duration CHECK_INTERVAL = Duration.ofSeconds(15);

  /** Until {@code expiry}, {@code cheapest} finds the same due transactions as {@code complete}. */
  private record Check(DueSelection complete, DueSelection cheapest, Instant expiry) {
    boolean holds(DueSelection wanted, Instant now) {
      return complete.equals(wanted) && now.isBefore(expiry);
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
    // Stored first, so that a check that times out is not repeated by every poll.
    Check begun = new Check(complete, complete, now.plus(CHECK_INTERVAL));
    latest.set(begun);
    if (!names.dialect().hasIndex(connection, names, DueSelection.POLLING_INDEX)
        || hasOrphan(connection, complete, begun.expiry())) {
      return complete;
    }
    DueSelection indexed = names.dialect().pollingIndex();
    return latest.compareAndSet(begun, new Check(complete, indexed, begun.expiry()))
        ? indexed
        : complete;
  }

  /** Makes the next selection check for orphans again. */
  public void onOwnerGone() {
    latest.set(null);
  }

  /** Returns the selection of this process's polls. If it does not poll, orphans are left out. */
  DueSelection current(Instant now) {
    Check known = latest.get();
    return known != null && now.isBefore(known.expiry().plus(CHECK_INTERVAL))
        ? known.cheapest()
        : DueSelection.RELEASED;
  }

  private boolean hasOrphan(Connection connection, DueSelection complete, Instant dueBy)
      throws SQLException {
    Dialect dialect = names.dialect();
    String sql =
        "select 1 from %s where shard = ? and due <= ? and held > 0 and %s order by due %s"
            .formatted(
                dialect.indexed(names.head(), complete.index()),
                complete.condition(),
                dialect.limit(1));
    List<Object> parameters = new ArrayList<>(List.of(shard, Columns.seconds(dueBy)));
    parameters.addAll(complete.values());
    return Statements.exists(connection, sql, parameters.toArray());
  }
}
