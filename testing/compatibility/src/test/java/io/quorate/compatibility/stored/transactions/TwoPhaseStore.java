package io.quorate.compatibility.stored.transactions;

import static io.quorate.testsupport.Await.await;

import io.quorate.compatibility.stored.Backend;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.EpochHeldException;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.twopc.Participant;
import io.quorate.twopc.TwoPhaseConfig;
import io.quorate.twopc.TwoPhaseCoordinator;
import io.quorate.twopc.TwoPhaseTransaction;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.postgresql.xa.PGXADataSource;

/**
 * Two-phase transactions with a PostgreSQL branch and an XA branch. Two of them are still prepared:
 * one with a commit decision in the log, and one without.
 */
public record TwoPhaseStore(Backend backend) implements Store {
  /** Returns two participants on the fixture's PostgreSQL database. */
  public static List<Participant> participants(Fixture fixture) {
    var xa = new PGXADataSource();
    xa.setURL(fixture.postgres().getURL());
    xa.setUser(fixture.postgres().getUser());
    return List.of(
        Participant.postgres("savings", Backend.POSTGRESQL.dataSource(fixture)),
        Participant.xa("checking", xa));
  }

  /** Opens the coordinator {@code bank}. */
  public static TwoPhaseCoordinator open(TransactionLog log, List<Participant> participants)
      throws EpochHeldException {
    var config =
        TwoPhaseConfig.named("bank").withTimeout(Fixture.LONG).withRuntime(Backend.runtime());
    return TwoPhaseCoordinator.open(log, config, participants.toArray(Participant[]::new));
  }

  @Override
  public void write(Fixture fixture) throws Exception {
    try (Connection connection = Backend.POSTGRESQL.dataSource(fixture).getConnection()) {
      execute(connection, "create table entry (name text)");
    }
    Map<TxId, String> names = new ConcurrentHashMap<>();
    List<Participant> participants = participants(fixture);
    var coordinator = open(stalling(fixture, backend.log(fixture), names), participants);
    for (String name : List.of("done", "decided", "undecided")) {
      TwoPhaseTransaction tx = coordinator.begin();
      names.put(tx.id(), name);
      fixture.remember(name, tx.id().value());
      for (Participant each : participants) {
        execute(
            tx.connection(each), "insert into entry values ('%s %s')".formatted(name, each.name()));
      }
      if (name.equals("done")) {
        tx.commit();
      } else {
        Thread.startVirtualThread(tx::commit);
        fixture.awaitStalled(1);
      }
    }
  }

  /** Returns a log that stalls just before or just after it stores a decision. */
  private static TransactionLog stalling(
      Fixture fixture, TransactionLog log, Map<TxId, String> names) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          String name = "";
          if (method.getName().equals("append")
              && arguments[1] instanceof List<?> records
              && records.getLast() instanceof LogRecord last
              && last.force() == LogRecord.Force.FORCED) {
            name = names.getOrDefault(last.tx(), "");
          }
          fixture.stallIf(name.equals("undecided"));
          Object result = method.invoke(log, arguments);
          fixture.stallIf(name.equals("decided"));
          return result;
        };
    Class<?>[] types = {TransactionLog.class};
    return (TransactionLog)
        Proxy.newProxyInstance(TransactionLog.class.getClassLoader(), types, handler);
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    Connection connection = fixture.closing(Backend.POSTGRESQL.dataSource(fixture).getConnection());
    String prepared = "select count(*) from pg_prepared_xacts where database = current_database()";
    fixture.report("prepared", query(connection, prepared));
    var coordinator = fixture.closing(open(backend.log(fixture), participants(fixture)));
    Transactions.reportEnded(fixture, coordinator.operator(), fixture.recall("done"));
    Transactions.reportEnded(fixture, coordinator.operator(), fixture.recall("decided"));
    await("no prepared branches").until(() -> query(connection, prepared).equals("0"));
    fixture.report(query(connection, "select string_agg(name, ', ' order by name) from entry"));
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private static String query(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      row.next();
      return row.getString(1);
    }
  }
}
