package io.quorate.sagasim;

import java.lang.reflect.Proxy;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Implements JDBC's large interfaces with the few methods that the coordinators call. */
final class Jdbc {
  interface Methods {
    /** Runs the method with this name. */
    @Nullable Object call(String name, Object[] arguments) throws SQLException;
  }

  private Jdbc() {}

  @SuppressWarnings("ReferenceEquality") // Proxies are compared by identity.
  static <T> T proxy(Class<T> type, Methods methods) {
    return type.cast(
        Proxy.newProxyInstance(
            Jdbc.class.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) ->
                switch (method.getName()) {
                  case "equals" -> self == arguments[0];
                  case "hashCode" -> System.identityHashCode(self);
                  case "toString" -> "simulated " + type.getSimpleName();
                  default ->
                      methods.call(method.getName(), arguments == null ? new Object[0] : arguments);
                }));
  }

  static UnsupportedOperationException unsupported(String what) {
    return new UnsupportedOperationException("not simulated: " + what);
  }

  /** Returns a result set with these rows. */
  static ResultSet rows(List<List<@Nullable Object>> rows) {
    int[] position = {-1};
    return proxy(
        ResultSet.class,
        (name, arguments) ->
            switch (name) {
              case "next" -> ++position[0] < rows.size();
              case "close" -> null;
              default -> rows.get(position[0]).get((int) arguments[0] - 1);
            });
  }
}
