package io.quorate.twopc;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.harness.Containers;
import io.quorate.harness.MySql;
import io.quorate.harness.Postgres;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;
import org.testcontainers.containers.GenericContainer;

/**
 * Kills a database with SIGKILL during transfers and restarts it. {@code -Dquorate.kills=N} sets
 * the number of kills.
 */
class DatabaseKillTest {
  private static final int KILLS = Integer.getInteger("quorate.kills", 6);
  private static final int THREADS = 4;
  private static final Duration BACKOFF = Duration.ofMillis(10);

  private final Queue<String> done = new ConcurrentLinkedQueue<>();
  private final Queue<String> undone = new ConcurrentLinkedQueue<>();
  private final Semaphore moved = new Semaphore(0);
  private volatile boolean stopped;

  @Test
  @Tag("long")
  void money_is_conserved_when_a_database_is_killed(@TempDir Path directory) throws Exception {
    try (Postgres server = Postgres.start(directory.resolve("data"))) {
      transfer(directory, server.dataSource(), KILLS, server::crashAndRestart);
    }
  }

  @Test
  @Tag("long")
  void money_is_conserved_when_mysql_is_killed(@TempDir Path directory) throws Exception {
    try (MySql server = MySql.start(MySql.Product.MYSQL, directory.resolve("data"))) {
      transfer(directory, MySql.dataSource(server.newDatabase()), KILLS, server::crashAndRestart);
    }
  }

  @Test
  @Tag("containers")
  void prepared_transactions_are_finished_after_their_container_is_killed(@TempDir Path directory)
      throws Exception {
    try (GenericContainer<?> server = Containers.postgres()) {
      server.start();
      PGSimpleDataSource database = new PGSimpleDataSource();
      database.setURL(Containers.jdbcUrl(server));
      transfer(
          directory,
          database,
          2,
          () -> {
            Containers.kill(server);
            Containers.restartPostgres(server);
          });
    }
  }

  private interface Crash {
    void andRestart() throws Exception;
  }

  /** Moves money between a healthy database and {@code b}, which crashes {@code kills} times. */
  private void transfer(Path directory, DataSource b, int kills, Crash crash) throws Exception {
    AtomicLong nanos = new AtomicLong();
    DataSource a = Pools.of(Postgres.shared().newDatabase().getURL());
    try (var log = FileTransactionLog.open(directory.resolve("log"))) {
      Transfers.prepare(a);
      Transfers.prepare(b);
      Participant atA = Participant.postgres("a", a);
      Participant atB = Transfers.participant("b", b);
      try (var coordinator =
          TwoPhaseCoordinator.open(log, Transfers.CONFIG, nanos::get, atA, atB)) {
        Transfers transfers = new Transfers(coordinator, atA, atB);
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
          threads.add(Thread.ofPlatform().start(() -> run(transfers)));
        }
        try {
          for (int kill = 1; kill <= kills; kill++) {
            moved.acquire(3 + kill * 7 % 23);
            crash.andRestart();
          }
          moved.acquire(5);
        } finally {
          stopped = true;
        }
        for (Thread thread : threads) {
          thread.join();
        }
        Transfers.settle(coordinator, nanos);
      }
      Transfers.check(a, b, done, undone);
      System.out.printf(
          "%d kills, %d transfers done, %d undone%n", kills, done.size(), undone.size());
    }
  }

  private void run(Transfers transfers) {
    while (!stopped) {
      try {
        Outcome<TxId> outcome = transfers.move();
        if (outcome instanceof Outcome.Done) {
          done.add(outcome.id().value());
          moved.release();
        } else if (outcome instanceof Outcome.Undone) {
          undone.add(outcome.id().value());
        }
      } catch (SQLException unavailable) {
        // The transfer failed before its commit. Back off to leave CPU time for the restarting
        // server.
        try {
          Thread.sleep(BACKOFF);
        } catch (InterruptedException stop) {
          Thread.currentThread().interrupt();
          return;
        }
      }
    }
  }
}
