package io.quorate.saga;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.harness.Postgres;
import io.quorate.saga.RecipeApplication.Moment;
import io.quorate.saga.Recipes.Page;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** All {@link Recipes} on two replicas with a short retention, one of which crashes. */
@Tag("extended")
@Timeout(300)
final class RecipesOnReplicasTest {
  private static final int ROWS = 2_500;
  private static final TxId ORDER = new TxId("7");

  @AutoClose private final HikariDataSource pool = new HikariDataSource();
  private final AtomicInteger instances = new AtomicInteger();
  private final AtomicInteger sent = new AtomicInteger();
  private final CompletableFuture<Instance> crashed = new CompletableFuture<>();
  private volatile Instant now = Instant.parse("2026-01-01T00:00:00Z");

  private final class Instance implements AutoCloseable {
    final String name = "replica-" + instances.incrementAndGet();
    final DatabaseLink link = new DatabaseLink(pool);
    final RecipeApplication app =
        new RecipeApplication(link.source, Barrier.postgres(), this::sagas, () -> now);
    final JdbcTransactionLog log =
        JdbcTransactionLog.open(
            JdbcLogConfig.builder(link.source)
                .createTables(true)
                .retention(Duration.ofMillis(200))
                .purgeEvery(Duration.ofMillis(100))
                .build());
    final SagaCoordinator sagas =
        SagaCoordinator.share(
            log,
            Replicas.CONFIG.withOwner(name),
            app.definitions().stream()
                .map(SagaDefinition::guardedByDefault)
                .toArray(SagaDefinition<?>[]::new));

    Instance() {
      app.faults =
          (method, moment) -> {
            if (method.equals("send")
                && moment == Moment.AFTER
                && sent.incrementAndGet() == 1_250) {
              link.hook = DatabaseLink.DOWN;
              crashed.complete(this);
            }
          };
    }

    private SagaCoordinator sagas() {
      return sagas;
    }

    @Override
    public void close() {
      link.hook = DatabaseLink.HEALTHY;
      sagas.close();
      log.close();
    }
  }

  @Test
  void each_effect_happens_once() throws Exception {
    pool.setJdbcUrl(Postgres.shared().url(Postgres.shared().newDatabase().getDatabaseName()));
    pool.setMaximumPoolSize(30);
    try (var one = new Instance();
        var other = new Instance()) {
      await().until(() -> one.sagas.holdsLog() && other.sagas.holdsLog());
      one.app.createTables(ROWS);
      one.sagas.start(one.app.order(), ORDER, "7");
      for (Instance each : List.of(one, other)) {
        each.app.renewDue(each.app.renewal(1));
      }
      Page first = new Page("january", 0);
      one.sagas.start(one.app.page(), first.id(), first);

      Instance survivor = crashed.get() == one ? other : one;
      RecipeApplication app = survivor.app;
      // The survivor would do this once the lease had expired.
      app.sql("delete from tx_member where owner like ?", crashed.get().name + " %");

      for (int period = 1; period <= 3; period++) {
        awaitRenewal(app, period);
        now = now.plus(Duration.ofDays(30));
      }
      awaitWait(survivor, ORDER, "approval");
      for (String timer : List.of("wait", "wait-again")) {
        TxId reminders = new TxId("7/reminders");
        awaitWait(survivor, reminders, timer);
        survivor.sagas.operator().moveTimer(reminders, timer, Instant.EPOCH, "test", "days later");
      }
      await().until(() -> !app.effects("escalate").isEmpty());
      survivor.sagas.signal(ORDER, app.approval, "yes");
      await().until(() -> app.sql("select tx from tx_head").isEmpty());

      assertThat(app.effects("charge")).hasSize(3).doesNotHaveDuplicates();
      for (String method : List.of("openSession", "remind", "escalate", "ship")) {
        assertThat(app.effects(method)).as(method).containsExactly("7");
      }
      assertThat(app.effects("send")).hasSize(ROWS).doesNotHaveDuplicates();
      assertThat(app.effects("finish")).containsExactly("january");
    }
  }

  private static void awaitRenewal(RecipeApplication app, int attempts) {
    await()
        .untilAsserted(() -> {
          app.renewDue(app.renewal(1));
          assertThat(app.sql("select attempt from subscriptions")).containsExactly("" + attempts);
        });
  }

  private static void awaitWait(Instance instance, TxId id, String step) {
    await()
        .until(() ->
            instance.sagas.outcome(id).orElse(null) instanceof Outcome.Pending<?> pending
                && pending.waitingFor().contains(step));
  }
}
