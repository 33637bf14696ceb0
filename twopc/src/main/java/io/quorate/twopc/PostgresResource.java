package io.quorate.twopc;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import javax.sql.XAConnection;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/**
 * The XA resource of PostgreSQL's driver. It needs extra checks, because it reports success for a
 * transaction that an error has rolled back. XA has no {@code unwrap}, so the resource is found by
 * reflection on the fields of a pool's wrappers.
 *
 * <p>The coordinator cannot inspect the statements of a resource that the application enlists.
 * {@code PGXADataSource} reports success after an ignored SQL error, which one additional query
 * detects. While the resource is enlisted, {@code autosave=always} behaves like {@code
 * conservative}.
 */
record PostgresResource(XAResource driver) {
  private static final int WRAPPERS_MAX = 4;

  /** The readable fields of a class that hold objects. */
  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          List<Field> fields = new ArrayList<>();
          for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            for (Field field : each.getDeclaredFields()) {
              if (!Modifier.isStatic(field.getModifiers())
                  && !field.getType().isPrimitive()
                  && field.trySetAccessible()) {
                fields.add(field);
              }
            }
          }
          return List.copyOf(fields);
        }
      };

  /** Returns the PostgreSQL resource that {@code resource} is or wraps, or {@code null} if none. */
  static @Nullable PostgresResource unwrap(XAResource resource) {
    return find(resource, WRAPPERS_MAX);
  }

  private static @Nullable PostgresResource find(Object wrapper, int wrappersLeft) {
    if (wrapper instanceof XAResource driver
        && wrapper.getClass().getName().startsWith("org.postgresql.")) {
      return new PostgresResource(driver);
    }
    if (wrappersLeft == 0) {
      return null;
    }
    Object holder = wrapper instanceof Proxy ? Proxy.getInvocationHandler(wrapper) : wrapper;
    for (Field field : FIELDS.get(holder.getClass())) {
      Object inner = read(field, holder);
      if (inner instanceof XAResource || inner instanceof XAConnection) {
        PostgresResource found = find(inner, wrappersLeft - 1);
        if (found != null) {
          return found;
        }
      }
    }
    return null;
  }

  private static @Nullable Object read(Field field, Object holder) {
    try {
      return field.get(holder);
    } catch (IllegalAccessException closed) {
      return null;
    }
  }

  /**
   * Changes the driver's {@code autosave=always}, which lets a transaction commit after a failed
   * statement, to {@code conservative}, which rolls back only statements that the driver retries.
   *
   * @return whether the setting was changed, in which case {@link #restoreAutosave} must be called
   */
  boolean restrictAutosave() {
    return changeAutosave("ALWAYS", "CONSERVATIVE");
  }

  void restoreAutosave() {
    changeAutosave("CONSERVATIVE", "ALWAYS");
  }

  private boolean changeAutosave(String from, String to) {
    for (Field field : FIELDS.get(driver.getClass())) {
      if (Connection.class.isAssignableFrom(field.getType())
          && field.getType().getName().startsWith("org.postgresql.")) {
        try {
          Object connection = field.get(driver);
          Method get = field.getType().getMethod("getAutosave");
          if (!get.invoke(connection).toString().equals(from)) {
            return false;
          }
          Class<?> modes = get.getReturnType();
          Method set = field.getType().getMethod("setAutosave", modes);
          set.invoke(connection, modes.getField(to).get(null));
          return true;
        } catch (ReflectiveOperationException withoutAutosave) {
          return false;
        }
      }
    }
    return false;
  }
}
