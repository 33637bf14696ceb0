package io.quorate.saga;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogFullException;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.harness.Postgres;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The chapter's recipe for shards, on two PostgreSQL servers.
 *
 * <p>Each shard has its own group commits, which are therefore smaller. To size a deployment,
 * measure one shard with its part of the load and all replicas.
 */
@Tag("integration")
@Timeout(300)
final class ShardsTest {
  // #region shards
  record Shards(List<SagaCoordinator> all) {
    // One log for each database, in the same order on every instance.
    static Shards share(List<JdbcTransactionLog> logs, SagaDefinition<?>... sagas) {
      return new Shards(logs.stream().map(log -> SagaCoordinator.share(log, sagas)).toList());
    }

    // String.hashCode is the same in every JVM.
    SagaCoordinator of(String key) {
      return all.get(Math.floorMod(key.hashCode(), all.size()));
    }
  }

  // #endregion

  private static final String ON_FIRST = "alice";
  private static final String ON_SECOND = "bob";

  @TempDir private static Path data;
  private static Postgres secondServer;

  private final DataSource first;
  private final DataSource second;
  private final List<AutoCloseable> opened = new ArrayList<>();
  private final List<String> charged = new CopyOnWriteArrayList<>();
  private final SagaDefinition<String> order =
      SagaDefinition.named("order", 1, String.class)
          .then(Step.on(String.class).pivot("charge", (call, customer) -> charged.add(customer)))
          .build();
  private final Step<String, String> approve = Step.on(String.class).await("approve", String.class);
  private final SagaDefinition<String> approval =
      SagaDefinition.named("approval", 1, String.class).then(approve).build();

  ShardsTest() throws Exception {
    first = Postgres.shared().newDatabase();
    second = secondServer.dataSource();
    secondServer.execute("drop schema public cascade; create schema public");
  }

  @BeforeAll
  static void startServer() throws Exception {
    secondServer = Postgres.start(data);
  }

  @AfterAll
  static void stopServer() throws Exception {
    secondServer.close();
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened.reversed()) {
      each.close();
    }
  }

  @Test
  void all_instances_route_a_key_to_the_same_server() throws Exception {
    for (Shards instance : List.of(instance(first, second), instance(first, second))) {
      placeOrder(instance, ON_FIRST);
      placeOrder(instance, ON_SECOND);

      assertThat(instance.all().getFirst().outcome(orderOf(ON_SECOND))).isEmpty();
      assertThat(instance.all().getLast().outcome(orderOf(ON_FIRST))).isEmpty();
    }
    assertThat(charged).containsExactly(ON_FIRST, ON_SECOND);
  }

  @Test
  void an_outage_stops_only_the_keys_of_that_server() throws Exception {
    Shards shards = instance(first, second);
    SagaCoordinator affected = shards.of(ON_SECOND);
    TxId waiting = new TxId("approval/1");
    affected.start(approval, waiting, ON_SECOND);

    secondServer.close();
    try {
      placeOrder(shards, ON_FIRST);
      assertThatThrownBy(() -> affected.outcome(orderOf(ON_SECOND)))
          .isInstanceOf(LogUnavailableException.class);
      assertThatThrownBy(() -> placeOrder(shards, ON_SECOND))
          .isInstanceOf(LogUnavailableException.class);
      assertThatThrownBy(() -> instance(first, second)).isInstanceOf(LogUnavailableException.class);
      assertThat(charged).containsExactly(ON_FIRST);
    } finally {
      secondServer = Postgres.start(data, secondServer.port(), Map.of());
    }

    await()
        .ignoreException(LogUnavailableException.class)
        .untilAsserted(() -> placeOrder(shards, ON_SECOND));
    affected.signal(waiting, approve, "yes");
    assertThat(affected.run(approval, waiting, ON_SECOND)).isInstanceOf(Outcome.Done.class);
    assertThat(charged).containsExactly(ON_FIRST, ON_SECOND);
  }

  @Test
  void another_number_of_shards_reroutes_an_id_and_runs_its_saga_again() throws Exception {
    placeOrder(instance(first), ON_SECOND);
    Shards grown = instance(first, second);

    assertThat(grown.of(ON_SECOND).outcome(orderOf(ON_SECOND))).isEmpty();
    placeOrder(grown, ON_SECOND);
    assertThat(charged).containsExactly(ON_SECOND, ON_SECOND);
  }

  private Shards instance(DataSource... databases) {
    List<JdbcTransactionLog> logs = new ArrayList<>();
    for (DataSource database : databases) {
      var config = JdbcLogConfig.builder(database).createTables(true);
      // A COMMIT on a connection from before the outage would be indeterminate, not refused.
      config.idleConnectionAfter(Duration.ZERO).unavailableAfter(Duration.ZERO);
      logs.add(JdbcTransactionLog.open(config.build()));
      opened.add(logs.getLast());
    }
    Shards shards = Shards.share(logs, order, approval);
    opened.addAll(shards.all());
    return shards;
  }

  private void placeOrder(Shards shards, String customer) throws LogFullException {
    assertThat(shards.of(customer).run(order, orderOf(customer), customer))
        .isInstanceOf(Outcome.Done.class);
  }

  private static TxId orderOf(String customer) {
    return new TxId("order/" + customer);
  }
}
