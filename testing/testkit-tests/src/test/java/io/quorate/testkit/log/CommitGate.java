package io.quorate.testkit.log;

import static io.quorate.testkit.log.JdbcDatabases.number;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.harness.Postgres;
import io.quorate.testsupport.Await;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** Holds the COMMIT of every append to a set of tables on the server, as a slow disk would. */
final class CommitGate implements AutoCloseable {
  private final String prefix;

  CommitGate(String prefix) throws SQLException {
    this.prefix = prefix;
    String script =
        """
        create table %1$sgate as select;
        create function %1$swait() returns trigger language plpgsql as $$ begin
          while exists (select from %1$sgate) loop perform pg_sleep(0.02); end loop;
          return null;
        end $$ set enable_seqscan = on;
        create constraint trigger gate after insert on %1$slog initially deferred
          for each row execute function %1$swait()
        """;
    Postgres.shared().execute(script.formatted(prefix));
  }

  /** Waits until a COMMIT is being held. */
  void awaitCommit(Future<?> call) throws SQLException {
    awaitSession(call, prefix, "wait_event = 'PgSleep'");
  }

  /** Waits until a session that uses the tables meets a condition, unless the call ends first. */
  static void awaitSession(Future<?> call, String prefix, String condition) throws SQLException {
    await(
        call,
        "select count(*) from pg_stat_activity join pg_locks using (pid) where relation = '%sepoch'::regclass and %s"
            .formatted(prefix, condition));
  }

  /** Waits until a count is positive, unless the call ends first. */
  static void await(Future<?> call, String count) throws SQLException {
    try (Connection connection = Postgres.shared().dataSource().getConnection()) {
      Await.await().until(() -> call.isDone() || number(connection, count) > 0);
    }
  }

  /** Starts an append on another thread, and returns when it waits in the queue of the writer. */
  static Future<?> enqueue(JdbcTransactionLog log, Epoch epoch, LogRecord record) {
    FutureTask<?> append =
        new FutureTask<>(() -> {
          log.append(epoch, List.of(record));
          return null;
        });
    Thread caller = Thread.startVirtualThread(append);
    Await.await()
        .until(() ->
            Arrays.stream(caller.getStackTrace())
                .anyMatch(frame -> frame.getMethodName().equals("join")));
    return append;
  }

  @Override
  public void close() throws SQLException {
    Postgres.shared().execute("delete from " + prefix + "gate");
  }
}
