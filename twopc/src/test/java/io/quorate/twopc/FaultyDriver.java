package io.quorate.twopc;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.Statement;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/** Wraps data sources so that one chosen call to the driver throws an {@link Error}. */
final class FaultyDriver {
  private static final Set<Class<?>> WRAPPED =
      Set.of(
          Connection.class,
          Statement.class,
          PreparedStatement.class,
          XAConnection.class,
          XAResource.class);

  /** The connections that were taken from a data source and not closed. */
  final Set<Object> open = ConcurrentHashMap.newKeySet();

  /** The method that has thrown; empty if none has. */
  volatile String failed = "";

  private final AtomicInteger countdown = new AtomicInteger();
  private volatile boolean takesEffect;

  /** Fails the call with this number, counted from 1, before or after its effect. */
  void failAt(int call, boolean afterEffect) {
    failed = "";
    takesEffect = afterEffect;
    countdown.set(call);
  }

  void disarm() {
    countdown.set(0);
  }

  <T> T wrap(Class<T> type, Object real) {
    return type.cast(
        Proxy.newProxyInstance(
            FaultyDriver.class.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) -> call(real, method, arguments)));
  }

  private @Nullable Object call(Object real, Method method, Object @Nullable [] arguments)
      throws Throwable {
    boolean opens = real instanceof DataSource || real instanceof XADataSource;
    boolean closes = method.getName().equals("close");
    boolean fails =
        method.getDeclaringClass() != Object.class && !opens && countdown.decrementAndGet() == 0;
    Object result = null;
    try {
      if (!fails || takesEffect || closes) {
        result = method.invoke(real, arguments);
      }
    } catch (InvocationTargetException thrown) {
      throw requireNonNull(thrown.getCause());
    } finally {
      if (closes) {
        open.remove(real);
      }
    }
    if (fails) {
      failed = method.toString();
      throw new NoClassDefFoundError("injected");
    }
    if (result == null || !WRAPPED.contains(method.getReturnType())) {
      return result;
    }
    if (opens) {
      open.add(result);
    }
    return wrap(method.getReturnType(), result);
  }
}
