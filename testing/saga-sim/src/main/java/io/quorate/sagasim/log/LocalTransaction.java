package io.quorate.sagasim.log;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.SequenceConflictException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An application's database transaction. The rows that it writes are locked until it ends. */
final class LocalTransaction implements InvocationHandler {
  /** A first record, and the member that continues its transaction or 0. */
  private record Begin(LogRecord record, long owner) {}

  private final SimDatabase database;
  private final Map<TxId, Begin> begins = new LinkedHashMap<>();
  private final Map<Tables.SlotKey, Tables.SlotRow> slots = new LinkedHashMap<>();
  private final Set<Object> locked = new HashSet<>();

  LocalTransaction(SimDatabase database) {
    this.database = database;
  }

  static LocalTransaction of(Connection connection) {
    try {
      return Proxy.getInvocationHandler(connection) instanceof LocalTransaction local
          ? local
          : of(connection.unwrap(Connection.class));
    } catch (SQLException closed) {
      throw new LogUnavailableException("connection lost", closed);
    }
  }

  /** The key is a transaction ID, the key of a slot or a member number. */
  boolean hasLocked(Object key) {
    return locked.contains(key);
  }

  private void lock(Object key) {
    if (!hasLocked(key) && database.isLocked(key)) {
      throw new LogUnavailableException("locked by a local transaction: " + key);
    }
    locked.add(key);
  }

  List<LogRecord> read(TxId tx) {
    Begin own = begins.get(tx);
    return own == null ? database.read(tx) : List.of(own.record());
  }

  void insert(LogRecord begin, long owner) throws SequenceConflictException {
    if (!read(begin.tx()).isEmpty()) {
      throw SequenceConflictException.begun(begin.tx());
    }
    lock(begin.tx());
    locked.add(owner);
    begins.put(begin.tx(), new Begin(begin, owner));
  }

  byte[] putIfAbsent(Tables.SlotKey key, byte[] body, Instant due) {
    Tables.SlotRow committed = database.tables.slots.get(key);
    if (committed != null) {
      return committed.body();
    }
    lock(key);
    return slots
        .computeIfAbsent(key, absent -> new Tables.SlotRow(body, body.length > 0, due))
        .body();
  }

  List<byte[]> slotContents(TxId tx) {
    return Stream.concat(database.tables.slots.entrySet().stream(), slots.entrySet().stream())
        .filter(slot -> slot.getKey().tx().equals(tx))
        .map(slot -> slot.getValue().body())
        .toList();
  }

  void commit() {
    for (Begin begin : begins.values()) {
      database.append(
          begin.owner(), begin.owner(), List.of(begin.record()), database.clock.instant());
    }
    database.tables.slots.putAll(slots);
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
      throws SQLException {
    switch (method.getName()) {
      case "getAutoCommit" -> {
        return false;
      }
      case "commit" -> {
        if (!database.uncommitted.remove(this)) {
          throw new SQLException("the transaction was aborted");
        }
        commit();
      }
      case "rollback", "close" -> database.uncommitted.remove(this);
      default -> throw new UnsupportedOperationException(method.getName());
    }
    return null;
  }
}
