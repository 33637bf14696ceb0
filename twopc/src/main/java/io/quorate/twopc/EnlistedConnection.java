package io.quorate.twopc;

import static java.util.Objects.requireNonNull;

import io.quorate.core.tx.sql.SqlFailures;
import io.quorate.twopc.SqlText.Trait;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Wrapper;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import javax.sql.DataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.jspecify.annotations.Nullable;

/**
 * A connection that belongs to a transaction until that has ended. The application gets a proxy
 * ({@link #view}) that can do everything except end the transaction: closing it does nothing,
 * committing it is refused.
 */
final class EnlistedConnection implements InvocationHandler {
  private static final int CANCELS_MAX = 10;
  private static final Duration CANCEL_PAUSE = Duration.ofMillis(50);
  private static final Map<Integer, String> LEVELS =
      Map.of(
          Connection.TRANSACTION_READ_UNCOMMITTED,
          "read uncommitted",
          Connection.TRANSACTION_READ_COMMITTED,
          "read committed",
          Connection.TRANSACTION_REPEATABLE_READ,
          "repeatable read",
          Connection.TRANSACTION_SERIALIZABLE,
          "serializable");

  /** Set by whichever comes first: returning the connection to its pool, or aborting it. */
  private final AtomicBoolean isSurrendered = new AtomicBoolean();

  private final Connection connection;
  private final SqlDialect dialect;
  private final SessionState session;
  private final TransactionGuard guard;
  private final boolean autoCommit;
  private final Connection view;
  private volatile boolean over;
  private volatile boolean written;
  private volatile boolean foundReadOnly;
  private volatile @Nullable Statement running;
  private @Nullable MySqlBranch mysql;

  /**
   * For a connection outside of a transaction, of which only the session is watched: takes it back.
   */
  private final @Nullable Consumer<EnlistedConnection> onClose;

  /** The isolation level that the application has chosen for this transaction in PostgreSQL. */
  private @Nullable Integer isolation;

  private EnlistedConnection(
      Connection connection,
      boolean autoCommit,
      SqlDialect dialect,
      @Nullable Consumer<EnlistedConnection> onClose) {
    this.dialect = dialect;
    this.onClose = onClose;
    this.session =
        new SessionState(connection, dialect == SqlDialect.POSTGRESQL && onClose == null);
    this.guard = new TransactionGuard(connection, dialect);
    this.connection = connection;
    this.autoCommit = autoCommit;
    this.view =
        (Connection)
            Proxy.newProxyInstance(
                EnlistedConnection.class.getClassLoader(), new Class<?>[] {Connection.class}, this);
  }

  /** Takes a connection and begins a transaction on it. */
  static EnlistedConnection from(DataSource source) throws SQLException {
    Connection connection = source.getConnection();
    try {
      boolean autoCommit = connection.getAutoCommit();
      connection.setAutoCommit(false);
      return new EnlistedConnection(connection, autoCommit, SqlDialect.POSTGRESQL, null);
    } catch (Throwable failed) {
      connection.close();
      throw failed;
    }
  }

  /** Starts an XA branch on a connection that other code returns to its source. */
  static EnlistedConnection start(Connection connection, XAResource resource, Xid xid)
      throws SQLException, XAException {
    var enlisted = new EnlistedConnection(connection, true, SqlDialect.of(connection), null);
    if (enlisted.dialect == SqlDialect.MYSQL) {
      enlisted.mysql = new MySqlBranch(connection, resource, xid);
    } else {
      resource.start(xid, XAResource.TMNOFLAGS);
    }
    return enlisted;
  }

  /** A view without a transaction, on which all is allowed. */
  static Connection outside(Connection connection, Consumer<EnlistedConnection> onClose)
      throws SQLException {
    return new EnlistedConnection(connection, true, SqlDialect.of(connection), onClose).view;
  }

  SessionState session() {
    return session;
  }

  TransactionGuard guard() {
    return guard;
  }

  /**
   * When it commits among others: 0 if it has written, 2 if it has only locked, 1 if that is not
   * known.
   */
  int commitOrder() {
    return written || session.has(Trait.WRITES) ? 0 : session.has(Trait.LOCKS) ? 2 : 1;
  }

  /** From now on, a database that is silent for so long costs the connection. */
  void limit(Duration silence) {
    try {
      int now = connection.getNetworkTimeout();
      if (now == 0 || now > silence.toMillis()) {
        session.noteCall("setNetworkTimeout");
        connection.setNetworkTimeout(Runnable::run, (int) silence.toMillis());
      }
    } catch (Throwable closedOrUnsupported) {
      // The next statement tells which.
    }
  }

  /** For the coordinator. */
  Connection connection() {
    return connection;
  }

  /** For the application. */
  Connection view() {
    return view;
  }

  /** The application must not use it any more. */
  void over() {
    over = true;
  }

  /** A statement of the application's has changed rows. */
  void markWritten() {
    written = true;
  }

  /** Whether {@link #markWritten}. False does not say that nothing was written. */
  boolean isKnownToHaveWritten() {
    return written;
  }

  /** Returns whether an XA branch is certain to have changed nothing. */
  boolean hasOnlyRead() throws SQLException {
    return mysql != null && mysql.hasOnlyRead();
  }

  /** Returns whether a statement failed because the server or the session cannot write. */
  boolean foundReadOnly() {
    return foundReadOnly;
  }

  /**
   * Stops the application's statement. Closing the connection is not enough: a server that waits
   * for a lock does not notice that, and keeps the transaction's other locks.
   */
  void cancel() {
    over = true;
    try {
      // A cancel that overtakes its statement has no effect.
      Statement statement = running;
      for (int i = 0; statement != null && i < CANCELS_MAX; i++, statement = running) {
        statement.cancel();
        LockSupport.parkNanos(CANCEL_PAUSE.toNanos());
      }
    } catch (Throwable unreachable) {
      // The caller closes the connection in any case.
    }
    if (mysql != null) {
      discard();
    }
  }

  /** Returns it to its data source, usable. */
  void giveBack() {
    over = true;
    try {
      connection.setAutoCommit(autoCommit);
      if (session.restore() && !isSurrendered.getAndSet(true)) {
        connection.close();
      } else {
        discard();
      }
    } catch (Throwable broken) {
      discard();
    }
  }

  /** Unblocks another thread's statement, unless the connection is back in its pool. */
  void abort() {
    if (!isSurrendered.getAndSet(true)) {
      discard();
    }
  }

  /** Closes it for good; the database rolls back what is not prepared. */
  void discard() {
    isSurrendered.set(true);
    over = true;
    try {
      try (connection) {
        SqlFailures.evict(connection);
      }
    } catch (Throwable gone) {
      // It cannot be worse than closed.
      over = true;
    }
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // A connection equals itself alone.
  public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
      throws Throwable {
    Object first = arguments == null ? null : arguments[0];
    return switch (method.getName()) {
      case "close" -> {
        if (onClose != null && !over) {
          over = true;
          onClose.accept(this);
        }
        yield null;
      }
      case "isClosed" -> over || connection.isClosed();
      case "equals" -> proxy == first;
      case "hashCode" -> System.identityHashCode(this);
      case "toString" -> "enlisted " + connection;
      case "unwrap" -> unwrap(proxy, connection, (Class<?>) requireNonNull(first));
      default ->
          onClose == null ? within(method, first, arguments) : pass(method, first, arguments);
    };
  }

  private @Nullable Object within(
      Method method, @Nullable Object first, Object @Nullable [] arguments) throws Throwable {
    String name = method.getName();
    switch (name) {
      case "commit", "abort" -> throw TransactionGuard.refusal(name);
      case "rollback" -> {
        if (first == null) {
          throw TransactionGuard.refusal(name);
        }
        return mysql != null
            ? mysql.savepoint(view, name, first)
            : execute(List.of(read("rollback to savepoint")), connection, method, arguments);
      }
      case "setAutoCommit" -> {
        if (Boolean.TRUE.equals(first)) {
          throw TransactionGuard.refusal(name);
        }
        return null;
      }
      case "setTransactionIsolation" -> {
        if (takesIsolation((Integer) requireNonNull(first)) || restartsFor(method, first)) {
          return null;
        }
      }
      case "setReadOnly" -> {
        if (mysql != null
            && !Objects.equals(first, connection.isReadOnly())
            && restartsFor(method, first)) {
          return null;
        }
      }
      case "getAutoCommit" -> {
        requireOpen();
        return false;
      }
      case "getTransactionIsolation" -> {
        if (isolation != null) {
          return isolation;
        }
      }
      case "setSavepoint", "releaseSavepoint" -> {
        if (mysql != null) {
          return mysql.savepoint(view, name, first);
        }
        begin(false);
      }
      case "setSchema", "setClientInfo" -> {
        if (dialect == SqlDialect.POSTGRESQL) {
          begin(false);
        }
      }
      default -> {}
    }
    return pass(method, first, arguments);
  }

  private boolean restartsFor(Method setter, @Nullable Object value) throws Throwable {
    if (mysql == null) {
      return false;
    }
    requireOpen();
    if (guard.hasBegun()) {
      throw new SQLException(
          setter.getName() + ": " + value + " (expected: before the first statement)", "25001");
    }
    try {
      mysql.restart(() -> pass(setter, value, new Object[] {requireNonNull(value)}));
    } catch (XAException failed) {
      var lost =
          new SQLException("branch not restarted: " + XaAnswers.text(failed), "08006", failed);
      guard.failed(lost);
      throw lost;
    }
    return true;
  }

  /** PostgreSQL's driver would set the level for the session, and H2 commits when it is set. */
  private boolean takesIsolation(int level) throws SQLException {
    requireOpen();
    if (guard.hasBegun()) {
      if (level != connection.getTransactionIsolation()) {
        throw new SQLException(
            "isolation level: " + level + " (expected: set before the first statement)", "25001");
      }
      return true;
    }
    if (dialect != SqlDialect.POSTGRESQL || !LEVELS.containsKey(level)) {
      return false;
    }
    isolation = level;
    return true;
  }

  private @Nullable Object pass(
      Method method, @Nullable Object first, Object @Nullable [] arguments) throws Throwable {
    requireOpen();
    session.noteCall(method.getName());
    SqlText text =
        method.getName().startsWith("prepare") && first instanceof String sql ? read(sql) : null;
    return JdbcView.of(this, view, method, call(connection, method, arguments), text);
  }

  void requireOpen() throws SQLException {
    if (over) {
      throw new SQLException("the transaction this connection belonged to has ended", "08003");
    }
  }

  /** Reads a statement of the application, and refuses it if it would end the transaction. */
  SqlText read(String sql) throws SQLException {
    SqlText text = SqlText.of(sql, dialect);
    if (onClose == null) {
      guard.admit(text);
    }
    return text;
  }

  private void begin(boolean recovers) throws SQLException {
    requireOpen();
    if (onClose != null) {
      return;
    }
    if (isolation != null && !guard.hasBegun()) {
      Statements.execute(connection, "set transaction isolation level " + LEVELS.get(isolation));
    }
    guard.before(recovers);
  }

  /** Calls a method that runs these statements. */
  @Nullable Object execute(
      List<SqlText> texts, Object target, Method method, Object @Nullable [] arguments)
      throws Throwable {
    begin(!texts.isEmpty() && texts.getFirst().traits().contains(Trait.RECOVERS));
    boolean rollsBackPart = false;
    for (SqlText text : texts) {
      try {
        session.note(text);
      } catch (SQLException noSuchSetting) {
        guard.failed(noSuchSetting);
        throw noSuchSetting;
      }
      rollsBackPart |= text.traits().contains(Trait.ROLLS_BACK_PART);
    }
    Object result;
    running = target instanceof Statement statement ? statement : null;
    try {
      requireOpen();
      result = call(target, method, arguments);
    } finally {
      running = null;
    }
    if (onClose == null) {
      guard.after(rollsBackPart);
    }
    return result;
  }

  /** The view itself where that will do, or else the driver's object. */
  Object unwrap(Object proxy, Wrapper target, Class<?> type) throws SQLException {
    if (type.isInstance(proxy)) {
      return proxy;
    }
    begin(true);
    if (onClose == null) {
      guard.expose();
    }
    return target.unwrap(type);
  }

  /** Calls the method, and throws what it throws. */
  @Nullable Object call(Object target, Method method, Object @Nullable [] arguments)
      throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException thrown) {
      if (thrown.getCause() instanceof SQLException failed) {
        guard.failed(failed);
        if (SqlFailures.isReadOnly(failed)) {
          foundReadOnly = true;
          session.spoil();
        }
      }
      throw thrown.getCause() == null ? thrown : thrown.getCause();
    }
  }
}
