package io.quorate.twopc;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Wraps a data source to record its SQL and to drop a connection before or after a statement. */
final class SqlInterceptor {
  /** Every statement, in the order they were sent. */
  final List<String> sent = new CopyOnWriteArrayList<>();

  /** The server that new connections go to. */
  volatile DataSource real;

  /** The SQLSTATE of a lost connection. */
  volatile String state = "08006";

  /** The SQL fragment that triggers the next connection loss, or {@code null}. */
  private volatile @Nullable String disconnectTrigger;

  private volatile boolean arrives;

  private volatile Consumer<String> watcher = sql -> {};

  SqlInterceptor(DataSource real) {
    this.real = real;
  }

  /**
   * Drops the connection at the next statement that contains {@code fragment}. If {@code
   * arrivesFirst} is true, the server executes the statement and only the response is lost.
   */
  void disconnectAt(String fragment, boolean arrivesFirst) {
    arrives = arrivesFirst;
    disconnectTrigger = fragment;
  }

  /** Sets a callback that runs before each statement is sent, and that may block to delay it. */
  void watch(Consumer<String> by) {
    watcher = by;
  }

  DataSource dataSource() {
    return proxy(
        DataSource.class,
        (method, arguments) ->
            method.getName().equals("getConnection")
                ? connection(real.getConnection())
                : call(real, method, arguments));
  }

  private Connection connection(Connection connection) {
    return proxy(
        Connection.class,
        (method, arguments) -> {
          if (method.getName().equals("prepareStatement")) {
            sent.add((String) arguments[0]);
            watcher.accept((String) arguments[0]);
          }
          if (method.getName().equals("commit")) {
            return send("COMMIT", connection, connection, method, arguments);
          }
          Object result = call(connection, method, arguments);
          return result instanceof Statement plain && !(result instanceof PreparedStatement)
              ? statement(connection, plain)
              : result;
        });
  }

  private Statement statement(Connection connection, Statement statement) {
    return proxy(
        Statement.class,
        (method, arguments) -> {
          if (!method.getName().startsWith("execute") || arguments.length == 0) {
            return call(statement, method, arguments);
          }
          return send((String) arguments[0], connection, statement, method, arguments);
        });
  }

  private @Nullable Object send(
      String sql, Connection connection, Object target, Method method, Object[] arguments)
      throws Throwable {
    sent.add(sql);
    watcher.accept(sql);
    String fragment = disconnectTrigger;
    if (fragment == null || !sql.contains(fragment)) {
      return call(target, method, arguments);
    }
    disconnectTrigger = null;
    if (arrives) {
      call(target, method, arguments);
    }
    connection.abort(Runnable::run);
    throw new SQLException("lost at " + sql, state);
  }

  private interface Handler {
    @Nullable Object on(Method method, Object[] arguments) throws Throwable;
  }

  private static <T> T proxy(Class<T> type, Handler handler) {
    return type.cast(
        Proxy.newProxyInstance(
            SqlInterceptor.class.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) ->
                handler.on(method, arguments == null ? new Object[0] : arguments)));
  }

  private static @Nullable Object call(Object target, Method method, Object[] arguments)
      throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException thrown) {
      throw thrown.getCause();
    }
  }
}
