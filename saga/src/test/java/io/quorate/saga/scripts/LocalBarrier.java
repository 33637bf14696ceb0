package io.quorate.saga.scripts;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.SqlWork;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;

/** The real barrier on H2, behind connections that fail. One instance serves all runs of a row. */
final class LocalBarrier implements Party, Client, AutoCloseable {
  private static final List<Event> EVENTS =
      List.of(Event.WORKS, Event.DECLINES, Event.REPLY_LOST, Event.UNREACHABLE, Event.WORK_FAILS);

  private final Barrier barrier = Barrier.h2();
  private final JdbcConnectionPool database;
  private final Connection auditor;
  private final DataSource faulty;
  private final boolean isInFramework;
  private Event event = Event.WORKS;

  /** With {@code isInFramework}, the barrier joins a transaction, as under {@code @Branch}. */
  LocalBarrier(String name, boolean isInFramework) throws SQLException {
    this.isInFramework = isInFramework;
    database = JdbcConnectionPool.create("jdbc:h2:mem:" + name, "", "");
    faulty = faulty(DataSource.class, database);
    auditor = database.getConnection();
    barrier.createTable(auditor);
    update(auditor, "create table effect (phase varchar)");
  }

  @Override
  public List<Event> events() {
    return EVENTS;
  }

  /** The protocols see no difference to a remote barrier's, whose scripts are cheaper. */
  @Override
  public List<Outage> outages() {
    return List.of(Outage.NONE);
  }

  @Override
  public Verdict call(BranchRef ref, Event next) {
    event = next;
    SqlWork<byte[]> work =
        connection -> {
          update(connection, "insert into effect values ('" + ref.phase() + "')");
          return switch (next) {
            case DECLINES -> throw new Refusal("declined");
            case WORK_FAILS -> throw new SQLException("division by zero", "22012");
            default -> new byte[0];
          };
        };
    return isInFramework
        ? barrier.executeIn(faulty, this::inTransaction, ref, work)
        : barrier.execute(faulty, ref, work);
  }

  private void inTransaction(Consumer<Connection> task) {
    try (Connection connection = faulty.getConnection()) {
      connection.setAutoCommit(false);
      task.accept(connection);
      connection.commit();
    } catch (SQLException failed) {
      throw new IllegalStateException(failed);
    }
  }

  @Override
  public Ledger settle() {
    Ledger ledger = Ledger.EMPTY;
    try (var query = auditor.prepareStatement("select phase from effect");
        var rows = query.executeQuery()) {
      while (rows.next()) {
        ledger = ledger.plus(Phase.valueOf(rows.getString(1)));
      }
    } catch (SQLException failed) {
      throw new IllegalStateException(failed);
    }
    return ledger;
  }

  /** Empties the tables for the next run. */
  LocalBarrier cleared() throws SQLException {
    update(auditor, "delete from effect");
    update(auditor, "delete from tx_barrier");
    return this;
  }

  private static void update(Connection connection, String sql) throws SQLException {
    try (var statement = connection.prepareStatement(sql)) {
      statement.executeUpdate();
    }
  }

  private <T> T faulty(Class<T> type, T real) {
    return type.cast(
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {type},
            (self, method, values) -> {
              boolean connects = method.getName().equals("getConnection");
              if (connects && event == Event.UNREACHABLE) {
                throw new SQLException("connection refused", "08001");
              }
              Object result;
              try {
                result = method.invoke(real, values);
              } catch (InvocationTargetException failed) {
                throw failed.getCause();
              }
              if (method.getName().equals("commit") && event == Event.REPLY_LOST) {
                throw new SQLException("connection reset", "08006");
              }
              return connects
                  ? faulty(Connection.class, (Connection) result)
                  : method.getName().equals("equals") ? self == values[0] : result;
            }));
  }

  @Override
  public void close() throws SQLException {
    auditor.close();
    database.dispose();
  }
}
