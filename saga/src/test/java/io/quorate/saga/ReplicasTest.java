package io.quorate.saga;

import static io.quorate.testsupport.Await.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.quorate.core.retry.Retry;
import io.quorate.core.telemetry.TxTelemetry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.harness.Postgres;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the replica scenarios on a direct PostgreSQL connection, and tests logs that do not support
 * active-active replicas.
 */
@Tag("repeat")
class ReplicasTest extends ReplicaScenarios {
  @Override
  String newDatabase() throws SQLException {
    return Postgres.shared().url(requireNonNull(Postgres.shared().newDatabase().getDatabaseName()));
  }

  @Test
  void an_idle_replica_sends_one_statement_for_each_poll() throws Exception {
    DatabaseLink link = new DatabaseLink(database);
    // Freeze the log's clock. A running clock would persist its time after a slow response, which
    // would add a statement.
    JdbcLogConfig config = replicas.logOn(link.source).ticker(() -> 0).build();
    try (var log = JdbcTransactionLog.open(config);
        var sagas = SagaCoordinator.share(log, Replicas.CONFIG, order)) {
      new Replicas.Instance(sagas, log, link).awaitPolls();
      List<String> sent = new CopyOnWriteArrayList<>();
      link.hook = (sql, isResponse) -> sent.add(sql);

      // The check of unfinished sagas, which runs once in the background, may come first.
      await()
          .untilAsserted(() ->
              assertThat(List.copyOf(sent).reversed().stream().limit(21))
                  .hasSize(21)
                  .allMatch(DatabaseLink::isPoll));
    }
  }

  @Test
  void a_backlog_of_releases_is_sent_in_batches_before_the_next_poll() throws Exception {
    var waits = Running.saga(1, Step.on(String.class).sleep("wait", Duration.ofDays(1)));
    Replicas.Instance replica = replicas.start(waits);
    var isPolling = new CompletableFuture<Boolean>();
    var resume = new CompletableFuture<Boolean>();
    List<String> sent = new CopyOnWriteArrayList<>();
    replica.link().hook =
        (sql, isResponse) -> {
          if (isResponse && DatabaseLink.isPoll(sql)) {
            sent.add("poll");
            isPolling.complete(true);
            resume.join();
          } else if (isResponse && sql.contains("set held = given.held")) {
            sent.add("release");
          }
        };
    isPolling.join();

    try (var callers = Executors.newFixedThreadPool(8)) {
      for (int i = 0; i < 700; i++) {
        TxId next = replicas.id("waits-" + i);
        var unused = callers.submit(() -> replica.sagas().run(waits, next, "lamp", Duration.ZERO));
      }
    }
    resume.complete(true);

    await().until(() -> sent.contains("release") && sent.getLast().equals("poll"));
    assertThat(List.copyOf(sent)).containsSequence("poll", "release", "release", "release", "poll");
  }

  @Test
  void missing_tables_are_reported_with_their_migration_and_do_not_affect_open() throws Exception {
    DataSource old = Postgres.shared().newDatabase();
    JdbcTransactionLog.createTables(old, "tx_");
    try (Connection connection = old.getConnection();
        Statement statement = connection.createStatement();
        var log = JdbcTransactionLog.open(JdbcLogConfig.builder(old).build())) {
      statement.execute("drop table tx_inbox, tx_member");

      assertThatThrownBy(() -> SagaCoordinator.share(log, order))
          .isInstanceOf(LogUnavailableException.class)
          .hasMessageContainingAll("tx_member", "postgresql-replicas.sql");
      try (var single = SagaCoordinator.open(log, order)) {
        assertThat(single.run(order, id, "lamp")).isInstanceOf(Outcome.Done.class);
      }
    }
  }

  @Test
  void on_h2_one_replica_is_active_and_the_other_stands_by() throws Exception {
    JdbcDataSource h2 = new JdbcDataSource();
    h2.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    JdbcLogConfig config = JdbcLogConfig.builder(h2).createTables(true).build();
    try (var log = JdbcTransactionLog.open(config);
        var otherLog = JdbcTransactionLog.open(config);
        var first = SagaCoordinator.share(log, order);
        var second = SagaCoordinator.share(otherLog, order)) {
      assertThat(second.run(order, id, "lamp")).isInstanceOf(Outcome.Done.class);
      assertThat(first.holdsLog()).isTrue();
      assertThat(second.holdsLog()).isFalse();
    }
  }

  @Test
  void the_span_of_a_saga_ends_when_its_replica_releases_it() throws Exception {
    InMemorySpanExporter spans = InMemorySpanExporter.create();
    var tracers =
        SdkTracerProvider.builder().addSpanProcessor(SimpleSpanProcessor.create(spans)).build();
    Retry hourly = Retry.exponential(Duration.ofHours(1), Duration.ofHours(1));
    var waiting =
        replicas.order(
            1,
            hourly,
            (call, input) -> {
              throw new IOException("unavailable");
            });
    try (var sdk = OpenTelemetrySdk.builder().setTracerProvider(tracers).build();
        var telemetry = TxTelemetry.of(sdk)) {
      var unused =
          replicas
              .start(Replicas.CONFIG.withObserver(telemetry), waiting)
              .sagas()
              .runAsync(order, id, "lamp");

      await()
          .until(() ->
              !replicas.query("select tx from tx_head where shard = ? and held < 0").isEmpty());

      assertThat(spans.getFinishedSpanItems()).extracting(SpanData::getName).contains("saga order");
    }
  }

  @Test
  @Tag("integration")
  void a_request_that_no_replica_can_apply_fails_as_indeterminate() throws Exception {
    startAndHold(Replicas.CONFIG, new Gate("hold")).sagas().close();
    var unable =
        replicas.start(
            Replicas.CONFIG.withLease(Duration.ofSeconds(3)), replicas.order(2, NOTHING));

    assertThatThrownBy(() -> unable.sagas().operator().cancel(id, "support", "stuck"))
        .isInstanceOf(IndeterminateException.class)
        .hasMessageContaining("no response within");
    await().until(() -> replicas.query("select id from tx_inbox where shard = ?").isEmpty());
  }

  @Test
  @Tag("integration")
  void a_silent_session_that_locks_the_shard_does_not_block_claims_for_good() throws Exception {
    var only = replicas.start(Replicas.CONFIG.withLease(Duration.ofSeconds(4)), order);
    try (Connection silent = DriverManager.getConnection(database.getJdbcUrl());
        var lock = silent.prepareStatement("update tx_epoch set number = number where shard = ?")) {
      silent.setAutoCommit(false);
      lock.setString(1, replicas.logOn(database).build().shard());
      lock.executeUpdate();

      // Only the claim of a transaction that has had a token updates the shard's row.
      try (Connection local = database.getConnection();
          var resumed = local.prepareStatement("update tx_head set epoch = 1 where tx = ?")) {
        local.setAutoCommit(false);
        only.sagas().startWithin(order, id, "lamp", local);
        resumed.setString(1, id.value());
        resumed.executeUpdate();
        local.commit();
      }

      await().until(() -> replicas.effects(id).equals(ALL_STEPS));
      assertThat(silent.isValid(0)).isFalse();
    }
  }
}
