package io.quorate.sagasim;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.tx.database.BarrierLookup;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.BarrierGc;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The participants' production barrier, on an in-memory H2 database. Its cleanup runs between any
 * two calls, with the scenario's retention in virtual time.
 */
final class SimBarrier {
  private static final Barrier BARRIER = Barrier.h2();

  private final EventLoop events;
  private final Scenario scenario;
  private final DataSource source = Jdbc.proxy(DataSource.class, (name, arguments) -> connection());
  private @Nullable Connection physical;
  private @Nullable Connection shared;
  private Instant cutoff = Instant.MIN;

  SimBarrier(EventLoop events, Scenario scenario) {
    this.events = events;
    this.scenario = scenario;
  }

  Barrier barrier() {
    return BARRIER;
  }

  DataSource source() {
    return source;
  }

  /** Returns whether the barrier holds the work of an action, by the production query. */
  boolean hasWork(BranchRef action) {
    try {
      return BarrierLookup.hasWork(connection(), action);
    } catch (SQLException unexpected) {
      throw new IllegalStateException(unexpected);
    }
  }

  /** Returns the latest time before which rows may have been deleted. */
  Instant cutoff() {
    return cutoff;
  }

  /** Deletes old rows now and then, but none that is newer than {@code keepFrom}. */
  void maybeCleanUp(Supplier<Instant> keepFrom) {
    if (!events.random.chance(0.1)) {
      return;
    }
    Instant before =
        Collections.min(List.of(keepFrom.get(), events.world.now().minus(scenario.retention())));
    cutoff = Collections.max(List.of(cutoff, before));
    try {
      int deleted = BarrierGc.of(BARRIER).collect(source, before, Integer.MAX_VALUE);
      if (deleted > 0) {
        events.note("service", Occurrence.BARRIER_CLEANUP, deleted + " rows before " + before);
      }
    } catch (SQLException unexpected) {
      throw new IllegalStateException(unexpected);
    }
  }

  /** Returns the only connection, which ignores {@code close}. Calls never overlap. */
  private Connection connection() throws SQLException {
    if (shared == null) {
      Connection opened = DriverManager.getConnection("jdbc:h2:mem:;QUERY_CACHE_SIZE=32");
      BARRIER.createTable(opened);
      physical = opened;
      shared =
          (Connection)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {Connection.class},
                  (self, method, arguments) -> {
                    try {
                      return method.getName().equals("close")
                          ? null
                          : method.invoke(opened, arguments);
                    } catch (InvocationTargetException failed) {
                      throw requireNonNull(failed.getCause());
                    }
                  });
    }
    return shared;
  }

  void close() {
    try {
      if (physical != null) {
        physical.close();
      }
    } catch (SQLException unexpected) {
      throw new IllegalStateException(unexpected);
    }
  }
}
