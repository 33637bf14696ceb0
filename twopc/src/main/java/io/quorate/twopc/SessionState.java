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
 * What an application has changed in a session, and how to undo it. In PostgreSQL that happens
 * before the transaction ends: afterwards a transaction pooler has given the session to another
 * client.
 */
final class SessionState {
  private static final Set<Trait> LASTING =
      EnumSet.range(Trait.SESSION_LOCK, Trait.CHANGES_SESSION);

  /** Takes each advisory lock for the transaction too, so that it is held until the commit. */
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

  /** The values that settings had before. */
  private final Map<String, String> settings = new HashMap<>();

  private final Set<String> localSettings = new HashSet<>();

  /** By the name of the JDBC method. */
  private final Map<String, Undo> setters = new HashMap<>();

  SessionState(Connection connection, boolean isPostgresTransaction) {
    this.connection = connection;
    this.isPostgresTransaction = isPostgresTransaction;
  }

  boolean has(Trait trait) {
    return traits.contains(trait);
  }

  /** Whether names may lead to other tables, or rights differ, than for the pool's other users. */
  boolean mayResolveOtherwise() {
    return has(Trait.CHANGES_SESSION)
        || Stream.of("search_path", "role", "")
            .anyMatch(name -> settings.containsKey(name) || localSettings.contains(name));
  }

  /** The connection must not be used again. */
  void spoil() {
    traits.add(Trait.CHANGES_SESSION);
  }

  /** Before a statement runs. */
  void note(SqlText text) throws SQLException {
    traits.addAll(text.traits());
    for (String name : text.settings()) {
      save(name);
    }
    localSettings.addAll(text.localSettings());
  }

  private void save(String name) throws SQLException {
    if (!isPostgresTransaction || localSettings.contains(name) || localSettings.contains("")) {
      spoil(); // A local value hides that of the session.
    } else if (!settings.containsKey(name)) {
      settings.put(name, current(name));
    }
  }

  /**
   * SHOW takes no snapshot, but fails for a setting of the application's that does not exist yet.
   */
  private String current(String name) throws SQLException {
    return name.contains(".")
        ? Statements.value(connection, "select current_setting(?, true)", name)
        : Statements.value(connection, "show " + name);
  }

  /** Before a method of the connection runs. */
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
          keep(method, connection.getSchema(), connection::setSchema);
        }
      }
      case "setCatalog" -> keep(method, connection.getCatalog(), connection::setCatalog);
      case "setReadOnly" -> keep(method, connection.isReadOnly(), connection::setReadOnly);
      case "setHoldability" ->
          keep(method, connection.getHoldability(), connection::setHoldability);
      case "setTypeMap" -> keep(method, connection.getTypeMap(), connection::setTypeMap);
      case "setTransactionIsolation" ->
          keep(method, connection.getTransactionIsolation(), connection::setTransactionIsolation);
      case "setNetworkTimeout" ->
          keep(
              method,
              connection.getNetworkTimeout(),
              millis -> connection.setNetworkTimeout(Runnable::run, millis));
      default -> {}
    }
  }

  private interface Setter<T> {
    void set(T value) throws SQLException;
  }

  private <T> void keep(String method, @Nullable T before, Setter<T> setter) {
    if (before == null) {
      spoil();
    } else {
      setters.put(method, () -> setter.set(before));
    }
  }

  /** The last statements before COMMIT or PREPARE; none for an application that changed nothing. */
  void beforeCommit() throws SQLException {
    if (!isPostgresTransaction || (settings.isEmpty() && Collections.disjoint(traits, LASTING))) {
      return;
    }
    Statements.execute(
        connection, "set constraints all immediate"); // Triggers see the session as it is.
    String role = settings.remove("role");
    if (role != null) {
      set("role", role, false);
    }
    for (var before : settings.entrySet()) {
      String now = current(before.getKey());
      set(before.getKey(), before.getValue(), false);
      set(before.getKey(), now, true); // Some matter for the commit itself.
    }
    executeIf(Trait.SESSION_LOCK, HOLD_UNTIL_COMMIT);
    dropWhatOutlivesRollback();
    executeIf(Trait.CURSOR, "close all");
    executeIf(Trait.TEMPORARY, "discard temp");
    executeIf(Trait.LISTENS, "unlisten *");
    executeIf(Trait.CHANGES_SESSION, "reset session authorization; reset role; reset all");
  }

  /** The last statements before ROLLBACK, which undoes settings by itself. */
  void beforeRollback() throws SQLException {
    if (isPostgresTransaction && (has(Trait.SESSION_LOCK) || has(Trait.PREPARES))) {
      Statements.execute(
          connection, "rollback and chain"); // Ends a failed state, and keeps the session.
      dropWhatOutlivesRollback();
    }
  }

  private void dropWhatOutlivesRollback() throws SQLException {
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
    String unused =
        Statements.value(connection, "select set_config(?, ?, " + isLocal + ")", name, value);
  }

  /** After the transaction; returns whether the connection is as it was found. */
  boolean restore() throws SQLException {
    if (isPostgresTransaction
        ? has(Trait.CHANGES_SESSION)
        : !Collections.disjoint(traits, LASTING)) {
      return false;
    }
    for (Undo undo : setters.values()) {
      undo.run();
    }
    return true;
  }
}
