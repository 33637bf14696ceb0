package io.quorate.sagasim;

import static java.util.Objects.requireNonNullElse;

import io.quorate.core.tx.TxId;
import io.quorate.sagasim.log.SimDatabase;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A PostgreSQL server that executes the statements of two-phase commit. An application's update
 * stores only the ID of its distributed transaction.
 */
final class SimPostgres {
  /** A local transaction. It has a number once it has written. */
  static final class Xact {
    private @Nullable String number;
    private String row = "";
    private String status = "in progress";

    /**
     * The matching transaction in the simulated log database, if this one stores a commit decision
     * there.
     */
    private @Nullable Connection inLog;
  }

  /** A server process, which lives until the server notices that its connection is gone. */
  final class Backend {
    private @Nullable Xact open;
    private boolean isAlive = true;

    boolean isAlive() {
      return isAlive;
    }

    private Xact xact() {
      open = requireNonNullElse(open, new Xact());
      return open;
    }

    boolean isInTransaction() {
      return open != null;
    }

    Connection inLog() {
      Xact xact = xact();
      xact.inLog = xact.inLog == null ? log.begin() : xact.inLog;
      return xact.inLog;
    }

    void terminate() {
      isAlive = false;
      backends.remove(this);
      rollBack();
    }

    private void rollBack() {
      if (open != null) {
        end(open, false);
        open = null;
      }
    }

    List<List<@Nullable Object>> execute(String sql, String parameter) throws SQLException {
      String quoted =
          sql.contains("'") ? sql.substring(sql.indexOf('\'') + 1, sql.lastIndexOf('\'')) : "";
      if (sql.startsWith("update")) {
        assignNumber(xact());
        xact().row = quoted;
      } else if (sql.equals("rollback")) {
        rollBack();
      } else if (sql.equals("commit") || sql.startsWith("prepare transaction")) {
        finish(quoted);
      } else if (sql.startsWith("commit prepared") || sql.startsWith("rollback prepared")) {
        Xact xact = prepared.remove(quoted);
        if (xact == null) {
          throw new SQLException("no such prepared transaction", "42704");
        }
        end(xact, sql.startsWith("commit"));
      } else if (!sql.startsWith("set constraints")) {
        return query(sql, parameter);
      }
      return List.of();
    }

    /** Commits the open transaction, or prepares it under a global ID. */
    private void finish(String gid) throws SQLException {
      Xact xact = xact();
      open = null;
      if (xact.number != null && events.random.chance(0.03)) {
        end(xact, false);
        throw new SQLException("a deferred constraint is violated", "23505");
      }
      if (!gid.isEmpty()) {
        events.note(name, "prepare", xact.row);
        prepared.put(gid, xact);
      } else if (!end(xact, true)) {
        terminate();
        throw new SQLException("the server has failed over", "08006");
      }
    }

    private List<List<@Nullable Object>> query(String sql, String parameter) {
      String incarnation = String.valueOf(crashes);
      byte[] start = ByteBuffer.allocate(Long.BYTES).putLong(crashes).array();
      if (sql.startsWith("select pg_current_xact_id")) {
        String number = sql.contains("_if_assigned") ? xact().number : assignNumber(xact());
        return row(number, sql.contains("pg_backend_pid") ? (Object) 1 : incarnation, start);
      } else if (sql.startsWith("select pg_is_in_recovery")) {
        return row(false, prepared.containsKey(parameter), incarnation, start);
      } else if (sql.startsWith("select pg_xact_status")) {
        Xact xact = numbered.get(parameter);
        return row(xact == null ? null : xact.status, incarnation, start);
      } else if (sql.endsWith("from pg_control_system()")) {
        return row(start, name);
      } else if (sql.startsWith("select pg_terminate_backend")) {
        List.copyOf(backends).stream()
            .filter(other -> other.open != null && parameter.equals(other.open.number))
            .forEach(Backend::terminate);
        return List.of();
      } else if (sql.startsWith("select gid, prepared")) {
        return prepared.keySet().stream().map(gid -> row(gid, null).getFirst()).toList();
      } else if (sql.equals("select 1")) {
        return row(xact().row);
      }
      throw Jdbc.unsupported(sql);
    }
  }

  final String name;

  private final EventLoop events;
  private final SimDatabase log;
  private final List<Backend> backends = new ArrayList<>();
  private final Map<String, Xact> numbered = new HashMap<>();
  private final Map<String, Xact> prepared = new TreeMap<>();
  private final Set<String> committed = new HashSet<>();
  private Instant downUntil = Instant.MIN;
  private int crashes;

  SimPostgres(String name, EventLoop events, SimDatabase log) {
    this.name = name;
    this.events = events;
    this.log = log;
  }

  private static List<List<@Nullable Object>> row(@Nullable Object... values) {
    return List.of(Arrays.<@Nullable Object>asList(values));
  }

  Backend connect() throws SQLException {
    if (events.world.now().isBefore(downUntil)) {
      throw new SQLException(name + " is down", "08001");
    }
    backends.add(new Backend());
    return backends.getLast();
  }

  /** Loses every transaction that is neither committed nor prepared. */
  void crash(Duration outage) {
    events.note(name, Occurrence.PARTICIPANT_CRASH, outage.toString());
    crashes++;
    downUntil = events.world.now().plus(outage);
    List.copyOf(backends).forEach(Backend::terminate);
  }

  boolean hasCommitted(TxId tx) {
    return committed.contains(tx.value());
  }

  /** Returns whether a branch of the transaction is running or prepared, and so holds its locks. */
  boolean isLockedBy(TxId tx) {
    return numbered.values().stream()
        .anyMatch(xact -> xact.row.equals(tx.value()) && xact.status.equals("in progress"));
  }

  private String assignNumber(Xact xact) {
    if (xact.number == null) {
      xact.number = String.valueOf(numbered.size() + 1);
      numbered.put(xact.number, xact);
    }
    return xact.number;
  }

  /**
   * Commits or rolls back a transaction, and returns whether it committed. A failover of the log's
   * database makes the commit fail.
   */
  private boolean end(Xact xact, boolean commits) {
    boolean isCommitted = commits;
    try (Connection inLog = xact.inLog) {
      if (commits && inLog != null) {
        inLog.commit();
      }
    } catch (SQLException aborted) {
      isCommitted = false;
    }
    xact.status = isCommitted ? "committed" : "aborted";
    if (xact.number != null) {
      events.note(name, xact.status, xact.row);
    }
    if (isCommitted) {
      committed.add(xact.row);
    }
    return isCommitted;
  }
}
