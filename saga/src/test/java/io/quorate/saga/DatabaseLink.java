package io.quorate.saga;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;

/** A data source proxy for one instance, whose statements a test can observe, delay or fail. */
final class DatabaseLink {
  /** Runs before each statement is sent, and again before its response is delivered. */
  interface Hook {
    void at(String sql, boolean isResponse) throws SQLException;
  }

  static final Hook HEALTHY = (sql, isResponse) -> {};
  static final Hook DOWN =
      (sql, isResponse) -> {
        throw new SQLException("connection lost", "08006");
      };

  final DataSource source;
  volatile Hook hook = HEALTHY;

  DatabaseLink(DataSource real) {
    source = (DataSource) wrap(DataSource.class, real, "");
  }

  static boolean isPoll(String sql) {
    return sql.startsWith("with members");
  }

  static boolean isClaim(String sql) {
    return sql.contains("with picked");
  }

  static boolean isRenewal(String sql) {
    return sql.contains("with renewed");
  }

  private Object wrap(Class<?> type, Object target, String prepared) {
    return Proxy.newProxyInstance(
        getClass().getClassLoader(),
        new Class<?>[] {type},
        (self, method, arguments) -> {
          String sql = arguments != null && arguments[0] instanceof String text ? text : prepared;
          boolean isRoundTrip =
              method.getName().startsWith("execute") || method.getName().equals("commit");
          if (isRoundTrip) {
            hook.at(sql, false);
          }
          Object result = invoke(target, method, arguments);
          if (isRoundTrip) {
            hook.at(sql, true);
          }
          Class<?> returned = method.getReturnType();
          return returned == Connection.class || Statement.class.isAssignableFrom(returned)
              ? wrap(returned, result, sql)
              : result;
        });
  }

  static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException thrown) {
      throw thrown.getCause();
    }
  }
}
