package io.quorate.twopc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.harness.Postgres;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.sql.DataSource;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the chapter's first program, {@code examples/twopc}, with concurrent callers. */
@Tag("integration")
@Timeout(600)
class MoveMoneyTest {
  private static final Path SOURCE =
      Path.of(System.getProperty("quorate.root"), "examples/twopc/src/main/java/MoveMoney.java");

  @Test
  void forty_opposite_transfers_all_commit(@TempDir Path classes, @TempDir Path directory)
      throws Exception {
    DataSource savings = Postgres.shared().newDatabase();
    DataSource checking = Postgres.shared().newDatabase();
    Sql.execute(savings, "create table account as select 10000 as cents");
    Sql.execute(checking, "create table account as select 10000 as cents");
    Participant one = Participant.postgres("savings", savings);
    Participant other = Participant.postgres("checking", checking);
    try (var example = compile(classes);
        var log = FileTransactionLog.open(directory);
        var coordinator = TwoPhaseCoordinator.open(log, "opposite", one, other);
        var callers = Executors.newFixedThreadPool(8)) {
      Method move =
          example
              .loadClass("MoveMoney")
              .getDeclaredMethod(
                  "move",
                  TwoPhaseCoordinator.class,
                  Participant.class,
                  Participant.class,
                  int.class);
      move.setAccessible(true);
      List<Callable<Object>> transfers = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        transfers.add(() -> move.invoke(null, coordinator, one, other, 300));
        transfers.add(() -> move.invoke(null, coordinator, other, one, 100));
      }
      for (Future<Object> transfer : callers.invokeAll(transfers)) {
        assertThat(transfer.get()).isInstanceOf(Outcome.Done.class);
      }
    }
    assertThat(Sql.number(savings, "select cents from account")).isEqualTo(6000);
    assertThat(Sql.number(checking, "select cents from account")).isEqualTo(14000);
  }

  private static URLClassLoader compile(Path classes) throws Exception {
    String[] arguments = {
      "-proc:none",
      "-cp",
      System.getProperty("java.class.path"),
      "-d",
      classes.toString(),
      SOURCE.toString()
    };
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    return new URLClassLoader(
        new URL[] {classes.toUri().toURL()}, MoveMoneyTest.class.getClassLoader());
  }
}
