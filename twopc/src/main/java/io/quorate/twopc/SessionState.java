package io.quorate.twopc;

import io.quorate.twopc.SqlText.Trait;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the application's changes to a database session, and reverts them before the connection is
 * reused. On PostgreSQL this happens before the transaction ends, because a transaction pooler may
 * give the session to another client immediately afterwards.
 *
 * <p>This covers settings, role, schema, isolation level, the read-only flag, advisory locks,
 * prepared statements and temporary tables. The connection is closed instead of reused after a
 * {@code DO} block or a setting with a computed name, and on other databases after any {@code SET}.
 */
final class SessionState {
  private static final Set<Trait> OUTLIVE_TRANSACTION =
      EnumSet.range(Trait.SESSION_LOCK, Trait.CHANGES_SESSION);

  /**
   * SQL that acquires a transaction-level copy of each advisory lock of the session. The session's
   * locks can then be released, while the transaction stays protected until it commits.
   */
  private static final String HOLD_UNTIL_COMMIT =
      """
      select case when objsubid = 1 and mode = 'ShareLock' then pg_advisory_xact_lock_shared(whole)
        when objsubid = 1 then pg_advisory_xact_lock(whole)
        when mode = 'ShareLock' then pg_advisory_xact_lock_shared(classid::int, objid::int)
        else pg_advisory_xact_lock(classid::int, objid::int) end
      from pg_locks, lateral (select classid::bigint << 32 | objid::bigint as whole) as key
      where locktype = 'advisory' and pid = pg_backend_pid()
      """;

  private interface Undo {
    void run() throws SQLException;
  }

  private final Connection connection;
  private final boolean isPostgresTransaction;
  private final Set<Trait> traits = EnumSet.noneOf(Trait.class);

  /** The original values of the settings that the application has changed. */
  private final Map<String, String> settings = new HashMap<>();

  private final Set<String> localSettings = new HashSet<>();

  /** The actions that revert JDBC setters, by method name. */
  private final Map<String, Undo> setters = new HashMap<>();

  SessionState(Connection connection, boolean isPostgresTransaction) {
    this.connection = connection;
    this.isPostgresTransaction = isPostgresTransaction;
  }

  boolean has(Trait trait) {
    return traits.contains(trait);
  }

  /**
   * Returns whether the search path or role may have changed, so that the log's statements could
   * resolve to other tables or run with other privileges on this connection.
   */
  boolean mayHaveChangedPathOrRole() {
    return has(Trait.CHANGES_SESSION)
        || Stream.of("search_path", "role", "")
            .anyMatch(name -> settings.containsKey(name) || localSettings.contains(name));
  }

  /** Marks the session as impossible to restore, so that its connection is discarded. */
  void markNotReusable() {
    traits.add(Trait.CHANGES_SESSION);
  }

  /** Records the session changes of a statement that is about to run. */
  void note(SqlText text) throws SQLException {
    traits.addAll(text.traits());
    for (String name : text.settings()) {
      save(name);
    }
    localSettings.addAll(text.localSettings());
  }

  private void save(String name) throws SQLException {
    if (!isPostgresTransaction || localSettings.contains(name) || localSettings.contains("")) {
      // Discard the connection later, because the setting's original value cannot be read, for
      // example while SET LOCAL hides it.
      markNotReusable();
    } else if (!settings.containsKey(name)) {
      settings.put(name, current(name));
    }
  }

  /**
   * Reads a setting. SHOW is preferred because it takes no snapshot, but it fails for a custom
   * setting that is not defined yet.
   */
  private String current(String name) throws SQLException {
    return name.contains(".")
        ? Statements.value(connection, "select current_setting(?, true)", name)
        : Statements.value(connection, "show " + name);
  }

  /** Saves the value that a call of the named {@code Connection} method is about to overwrite. */
  void noteCall(String method) throws SQLException {
    if (setters.containsKey(method)) {
      return;
    }
    switch (method) {
      case "setClientInfo" -> save("application_name");
      case "setSchema" -> {
        if (isPostgresTransaction) {
          save("search_path");
        } else {
          saveOriginal(method, connection.getSchema(), connection::setSchema);
        }
      }
      case "setCatalog" -> saveOriginal(method, connection.getCatalog(), connection::setCatalog);
      case "setReadOnly" -> saveOriginal(method, connection.isReadOnly(), connection::setReadOnly);
      case "setHoldability" ->
          saveOriginal(method, connection.getHoldability(), connection::setHoldability);
      case "setTypeMap" -> saveOriginal(method, connection.getTypeMap(), connection::setTypeMap);
      case "setTransactionIsolation" ->
          saveOriginal(
              method, connection.getTransactionIsolation(), connection::setTransactionIsolation);
      case "setNetworkTimeout" ->
          saveOriginal(
              method,
              connection.getNetworkTimeout(),
              millis -> connection.setNetworkTimeout(Runnable::run, millis));
      default -> {}
    }
  }

  private interface Setter<T> {
    void set(T value) throws SQLException;
  }

  private <T> void saveOriginal(String method, @Nullable T before, Setter<T> setter) {
    if (before == null) {
      markNotReusable();
    } else {
      setters.put(method, () -> setter.set(before));
    }
  }

  /** Reverts session changes before COMMIT or PREPARE. Sends nothing if there are none. */
  void beforeCommit() throws SQLException {
    if (!isPostgresTransaction
        || (settings.isEmpty() && Collections.disjoint(traits, OUTLIVE_TRANSACTION))) {
      return;
    }
    Statements.execute(
        // Run deferred triggers first, while the application's settings still apply.
        connection, "set constraints all immediate");
    String role = settings.remove("role");
    if (role != null) {
      set("role", role, false);
    }
    for (var before : settings.entrySet()) {
      String now = current(before.getKey());
      set(before.getKey(), before.getValue(), false);
      // Keep the value for this transaction, since it may affect the commit.
      set(before.getKey(), now, true);
    }
    executeIf(Trait.SESSION_LOCK, HOLD_UNTIL_COMMIT);
    releaseLocksAndStatements();
    executeIf(Trait.CURSOR, "close all");
    executeIf(Trait.TEMPORARY, "discard temp");
    executeIf(Trait.LISTENS, "unlisten *");
    executeIf(Trait.CHANGES_SESSION, "reset session authorization; reset role; reset all");
  }

  /** Reverts the session changes that ROLLBACK does not: advisory locks and prepared statements. */
  void beforeRollback() throws SQLException {
    if (isPostgresTransaction && (has(Trait.SESSION_LOCK) || has(Trait.PREPARES))) {
      Statements.execute(
          // Roll back and begin a new transaction in one step. The cleanup cannot run in an
          // aborted transaction, and a plain ROLLBACK would let a pooler reassign the session.
          connection, "rollback and chain");
      releaseLocksAndStatements();
    }
  }

  private void releaseLocksAndStatements() throws SQLException {
    executeIf(Trait.SESSION_LOCK, "select pg_advisory_unlock_all()");
    if (has(Trait.PREPARES)) {
      Statements.execute(
          connection,
          Statements.value(
              connection,
              "select string_agg(format('deallocate %I', name), ';') from pg_prepared_statements"
                  + " where from_sql"));
    }
  }

  private void executeIf(Trait trait, String sql) throws SQLException {
    if (has(trait)) {
      Statements.execute(connection, sql);
    }
  }

  private void set(String name, String value, boolean isLocal) throws SQLException {
    Statements.value(connection, "select set_config(?, ?, " + isLocal + ")", name, value);
  }

  /**
   * Reverts JDBC setters after the transaction, and returns whether the connection can be reused.
   */
  boolean restore() throws SQLException {
    if (isPostgresTransaction
        ? has(Trait.CHANGES_SESSION)
        : !Collections.disjoint(traits, OUTLIVE_TRANSACTION)) {
      return false;
    }
    for (Undo undo : setters.values()) {
      undo.run();
    }
    return true;
  }
}
