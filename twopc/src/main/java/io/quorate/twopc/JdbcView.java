package io.quorate.twopc;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Wrapper;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A proxy for a statement, result set or metadata object of an {@link EnlistedConnection}. It
 * routes every execution through that connection's checks, and {@code getConnection} returns the
 * connection's proxy, so that the application cannot bypass them by accident.
 */
final class JdbcView implements InvocationHandler {
  private final EnlistedConnection owner;
  private final Object target;

  /** The proxy that created this one. */
  private final Object parent;

  /** The SQL of a prepared statement, or the current batch of a plain statement. */
  private final List<SqlText> texts = new ArrayList<>(1);

  private JdbcView(EnlistedConnection owner, Object target, Object parent) {
    this.owner = owner;
    this.target = target;
    this.parent = parent;
  }

  /**
   * Wraps a value returned by the driver if it gives access to the connection.
   *
   * @param text the SQL, if the value is a prepared statement
   */
  static @Nullable Object of(
      EnlistedConnection owner,
      Object parent,
      Method method,
      @Nullable Object result,
      @Nullable SqlText text) {
    Class<?> kind =
        result instanceof ResultSet && method.getName().equals("getObject")
            ? ResultSet.class
            : method.getReturnType();
    if (result == null
        || !(Statement.class.isAssignableFrom(kind)
            || kind == ResultSet.class
            || kind == DatabaseMetaData.class)) {
      return result;
    }
    JdbcView view = new JdbcView(owner, result, parent);
    if (text != null) {
      view.texts.add(text);
    }
    return Proxy.newProxyInstance(JdbcView.class.getClassLoader(), new Class<?>[] {kind}, view);
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // Proxies are compared by identity.
  public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
      throws Throwable {
    Object first = arguments == null ? null : arguments[0];
    String name = method.getName();
    switch (name) {
      case "getConnection" -> {
        return owner.view();
      }
      case "equals" -> {
        return proxy == first;
      }
      case "hashCode" -> {
        return System.identityHashCode(this);
      }
      case "unwrap" -> {
        return owner.unwrap(proxy, (Wrapper) target, (Class<?>) requireNonNull(first));
      }
      case "getStatement" -> {
        if (parent instanceof Statement) {
          return parent;
        }
      }
      case "addBatch" -> {
        if (first instanceof String sql) {
          texts.add(owner.read(sql));
        }
      }
      case "clearBatch" -> clearBatch(proxy);
      case "insertRow", "updateRow", "deleteRow" -> owner.requireOpen();
      default -> {}
    }
    if (!name.startsWith("execute")) {
      return of(owner, proxy, method, owner.call(target, method, arguments), null);
    }
    List<SqlText> run = first instanceof String sql ? List.of(owner.read(sql)) : List.copyOf(texts);
    if (name.endsWith("Batch")) {
      clearBatch(proxy);
    }
    Object result = owner.execute(run, target, method, arguments);
    if (hasChanged(result)) {
      owner.markWritten();
    }
    return of(owner, proxy, method, result, null);
  }

  private void clearBatch(Object proxy) {
    if (!(proxy instanceof PreparedStatement)) {
      texts.clear();
    }
  }

  /** Returns whether the return value of an {@code execute} method indicates changed rows. */
  private boolean hasChanged(@Nullable Object result) throws SQLException {
    return switch (result) {
      case Integer count -> count > 0;
      case Long count -> count > 0;
      // A batch count is negative (SUCCESS_NO_INFO) if the driver has no row count.
      case int[] counts -> Arrays.stream(counts).anyMatch(count -> count != 0);
      case long[] counts -> Arrays.stream(counts).anyMatch(count -> count != 0);
      case Boolean isQuery -> !isQuery && ((Statement) target).getUpdateCount() > 0;
      case null, default -> false;
    };
  }
}
