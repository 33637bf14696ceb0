package io.quorate.testkit.log;

import static java.util.Objects.requireNonNull;

import java.io.PrintWriter;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a data source to inject faults. It can refuse or abort connections, intercept statements
 * and commits, and shift the database's clock.
 */
public final class FaultyDataSource implements DataSource {

  /** Intercepts a COMMIT. */
  @FunctionalInterface
  public interface CommitFault {
    /** Runs in place of the COMMIT, and calls {@code commit} if it should happen. */
    void around(Connection real, SqlAction commit) throws SQLException;
  }

  /** An action that may throw {@link SQLException}. */
  @FunctionalInterface
  public interface SqlAction {
    void run() throws SQLException;
  }

  /** Called with each statement before it is prepared, or passed to {@code execute}. */
  @FunctionalInterface
  public interface StatementFault {
    void before(Connection real, String sql) throws SQLException;
  }

  private final DataSource real;
  private final Supplier<Duration> clockShift;
  private final Set<Connection> open = ConcurrentHashMap.newKeySet();
  private final AtomicInteger statements = new AtomicInteger();
  private volatile boolean dead;
  private volatile CommitFault commitFault = (connection, commit) -> commit.run();
  private volatile StatementFault statementFault = (connection, sql) -> {};
  private volatile SqlAction connectFault = () -> {};

  public FaultyDataSource(DataSource real, Supplier<Duration> clockShift) {
    this.real = real;
    this.clockShift = clockShift;
  }

  /** Aborts all connections and refuses new ones. */
  public void kill() {
    dead = true;
    cut();
  }

  /** Aborts all open connections. */
  public void cut() {
    for (Connection connection : open) {
      try {
        connection.abort(Runnable::run);
        connection.close();
      } catch (SQLException gone) {
        // The connection is already closed.
      }
    }
    open.clear();
  }

  /** Starts or ends an outage. Starting one aborts the open connections. */
  public void refuse(boolean refuse) {
    dead = refuse;
    if (refuse) {
      cut();
    }
  }

  public void onCommit(CommitFault fault) {
    commitFault = fault;
  }

  public void onStatement(StatementFault fault) {
    statementFault = fault;
  }

  /** Sets an action that runs on the caller's thread before each connection is opened. */
  public void onConnect(SqlAction fault) {
    connectFault = fault;
  }

  /** How many statements were prepared or executed so far, COMMIT included. */
  public int statements() {
    return statements.get();
  }

  @Override
  public Connection getConnection() throws SQLException {
    if (dead) {
      throw new SQLNonTransientConnectionException("the database is unavailable", "08001");
    }
    connectFault.run();
    Connection connection = real.getConnection();
    open.add(connection);
    return proxy(Connection.class, (proxy, method, args) -> onConnection(connection, method, args));
  }

  private @Nullable Object onConnection(Connection connection, Method method, Object[] args)
      throws Throwable {
    switch (method.getName()) {
      case "close" -> open.remove(connection);
      case "commit" -> {
        statements.incrementAndGet();
        commitFault.around(connection, connection::commit);
        return null;
      }
      case "prepareStatement" -> {
        statements.incrementAndGet();
        statementFault.before(connection, (String) args[0]);
        Object prepared = invoke(connection, method, args);
        return ((String) args[0]).endsWith("; commit") || connection.getAutoCommit()
            ? proxy(PreparedStatement.class, (proxy, m, a) -> onCommit(connection, prepared, m, a))
            : prepared;
      }
      case "createStatement" -> {
        Statement statement = requireNonNull((Statement) invoke(connection, method, args));
        return proxy(Statement.class, (proxy, m, a) -> onStatement(connection, statement, m, a));
      }
      default -> {}
    }
    return invoke(connection, method, args);
  }

  /** Intercepts a statement that commits, either with a trailing COMMIT or through autocommit. */
  private @Nullable Object onCommit(
      Connection connection, @Nullable Object statement, Method method, Object[] args)
      throws Throwable {
    Object real = requireNonNull(statement);
    if (!method.getName().equals("execute")) {
      return invoke(real, method, args);
    }
    commitFault.around(connection, ((PreparedStatement) real)::execute);
    return true;
  }

  private @Nullable Object onStatement(
      Connection connection, Statement statement, Method method, Object[] args) throws Throwable {
    if (method.getName().equals("execute")) {
      statementFault.before(connection, (String) args[0]);
    }
    Object result = invoke(statement, method, args);
    if (method.getName().equals("executeQuery") && ((String) args[0]).contains("_timestamp")) {
      ResultSet rows = requireNonNull((ResultSet) result);
      return proxy(
          ResultSet.class,
          (proxy, m, a) -> {
            Object value = invoke(rows, m, a);
            return value instanceof BigDecimal seconds
                ? seconds.add(BigDecimal.valueOf(clockShift.get().toNanos(), 9))
                : value;
          });
    }
    return result;
  }

  private static @Nullable Object invoke(Object target, Method method, Object[] args)
      throws Throwable {
    try {
      return method.invoke(target, args);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(
        Proxy.newProxyInstance(
            FaultyDataSource.class.getClassLoader(), new Class<?>[] {type}, handler));
  }

  @Override
  public Connection getConnection(String user, String password) {
    throw new UnsupportedOperationException();
  }

  @Override
  public @Nullable PrintWriter getLogWriter() {
    return null;
  }

  @Override
  public void setLogWriter(PrintWriter out) {}

  @Override
  public void setLoginTimeout(int seconds) {}

  @Override
  public int getLoginTimeout() {
    return 0;
  }

  @Override
  public Logger getParentLogger() {
    return Logger.getGlobal();
  }

  @Override
  public <T> T unwrap(Class<T> type) throws SQLException {
    return real.unwrap(type);
  }

  @Override
  public boolean isWrapperFor(Class<?> type) throws SQLException {
    return real.isWrapperFor(type);
  }
}
