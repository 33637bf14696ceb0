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
 * The application's view of a statement, a result set or metadata of a {@link EnlistedConnection}.
 * Every way back to the connection leads to its view, and every statement is reported to it.
 */
final class JdbcView implements InvocationHandler {
  private final EnlistedConnection owner;
  private final Object target;

  /** The view that has returned this one. */
  private final Object parent;

  /** What a prepared statement runs, or the batch of a plain one. */
  private final List<SqlText> texts = new ArrayList<>(1);

  private JdbcView(EnlistedConnection owner, Object target, Object parent) {
    this.owner = owner;
    this.target = target;
    this.parent = parent;
  }

  /**
   * What the application gets for a result of the driver.
   *
   * @param text of a prepared statement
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
  @SuppressWarnings("ReferenceEquality") // A view equals itself alone.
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

  /** What {@code execute} and its like return: a count, counts, or whether there are rows. */
  private boolean hasChanged(@Nullable Object result) throws SQLException {
    return switch (result) {
      case Integer count -> count > 0;
      case Long count -> count > 0;
      // Of a batch; negative where it succeeded and the driver has no count.
      case int[] counts -> Arrays.stream(counts).anyMatch(count -> count != 0);
      case long[] counts -> Arrays.stream(counts).anyMatch(count -> count != 0);
      case Boolean isQuery -> !isQuery && ((Statement) target).getUpdateCount() > 0;
      case null, default -> false;
    };
  }
}
