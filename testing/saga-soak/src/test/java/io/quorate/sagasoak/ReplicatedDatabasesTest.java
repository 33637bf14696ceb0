package io.quorate.sagasoak;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.harness.Release;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The soak's load and audit, with faults of the database instead of the instances. */
@Tag("long")
@Tag("clusters")
@Timeout(value = 12, unit = TimeUnit.MINUTES)
class ReplicatedDatabasesTest {
  private static final int SAGAS_MIN = 400;

  /** This many sagas end before the first fault, and after each one. */
  private static final int SAGAS_PER_PHASE = 150;

  /** Longer than on a single server, because all nodes share this machine's cores. */
  private static final Duration INTERVAL = Duration.ofMillis(100);

  private record Fault(String name, Executable injection) {}

  private final long startNanos = System.nanoTime();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void sagas_survive_the_faults_of_patroni() throws Throwable {
    try (Patroni patroni = new Patroni(directory)) {
      soak(
          patroni,
          new Fault("switchover", patroni::switchOver),
          new Fault("stalled standby", patroni::stallStandby),
          new Fault("killed primary", patroni::killPrimary));
    }
  }

  @Test
  void sagas_survive_the_faults_of_group_replication() throws Throwable {
    try (GroupReplication group = new GroupReplication(directory)) {
      soak(
          group,
          new Fault("switchover", group::switchOver),
          new Fault("killed primary", group::killPrimary));
    }
  }

  @Test
  void sagas_survive_the_faults_of_galera() throws Throwable {
    try (Galera galera = new Galera(directory)) {
      soak(
          galera,
          new Fault("lagging node", galera::lagNode),
          new Fault("killed node", galera::killNode));
    }
  }

  private void soak(ReplicatedDatabase database, Fault... faults) throws Throwable {
    long seed = new Random().nextInt(Integer.MAX_VALUE);
    System.out.printf(
        "%s: seed %d, logs in %s%n", database.getClass().getSimpleName(), seed, directory);
    database.start();
    try (Cluster cluster = new Cluster(directory, SoakSaga.LEASE, database)) {
      route(cluster, database);
      cluster.startAll(Release.current());
      cluster.awaitAllActive();
      List<Instance> instances = Cluster.NAMES.stream().map(cluster::instance).toList();
      Client client = new Client(cluster);
      List<String> injected = new ArrayList<>();
      List<String> violations = new ArrayList<>();
      print("load begins");
      Load load = new Load(client, seed, true, INTERVAL);
      try {
        try (load) {
          awaitPhase(cluster);
          for (Fault fault : faults) {
            print(fault.name());
            fault.injection().execute();
            injected.add(fault.name());
            route(cluster, database);
            print("the database has recovered");
            awaitPhase(cluster);
          }
        }
        cluster.awaitAllEnded();
        cluster.awaitAllActive();
        SoakSaga.completeSagaOnEachInstance(cluster, client);
      } catch (TimeoutException stuck) {
        violations.add(stuck.getMessage());
      }
      Audit audit = client.audit();
      SoakSaga.report(cluster, client, audit, violations);
      print("faults: " + injected);
      checkResults(client, audit, instances, violations);
      assertThat(injected).as("faults").hasSameSizeAs(faults);
    }
  }

  /** Redirects new connections and keeps the open ones, as a moved DNS name would. */
  private static void route(Cluster cluster, ReplicatedDatabase database) {
    for (int i = 0; i < Cluster.NAMES.size(); i++) {
      cluster.link(Cluster.NAMES.get(i)).target(database.writerPort(i));
    }
  }

  private static void awaitPhase(Cluster cluster) throws Exception {
    try (HikariDataSource pool = Sql.pool(cluster.url(), 1)) {
      Sql sql = new Sql(pool);
      String ended = "tx_head where status = 2";
      long goal = sql.count(ended) + SAGAS_PER_PHASE;
      // The timeout applies to each saga, so that a slow machine is not taken for a hang.
      for (long count = sql.count(ended); count < goal; count = sql.count(ended)) {
        long before = count;
        Await.until("another saga has ended", () -> sql.count(ended) > before);
      }
    }
  }

  private static void checkResults(
      Client client, Audit audit, List<Instance> instances, List<String> violations) {
    List<Order> started = audit.reports().stream().map(Audit.Report::order).distinct().toList();
    long lostStarts = started.stream().filter(order -> !audit.logged().containsKey(order)).count();
    int signals = client.responses().getOrDefault("signal " + Status.UNDECIDED, 0);
    long lostSignals =
        started.stream()
            .filter(order -> order.kind() == Order.Kind.SIGNALLED)
            .filter(order -> audit.logged().get(order) != Status.DONE)
            .count();
    // The audit cannot see these, because the load repeats a rejected signal on another instance.
    int rejected =
        client
            .responses()
            .getOrDefault("signal " + Requests.FAILED + "IllegalArgumentException", 0);
    long exited = instances.stream().filter(instance -> !instance.process().isAlive()).count();
    System.out.printf(
        "%d sagas; lost: %d of %d acknowledged starts, %d of %d signals; %d signals failed with"
            + " IllegalArgumentException; %d instances exited or restarted%n%n",
        audit.logged().size(), lostStarts, started.size(), lostSignals, signals, rejected, exited);
    assertThat(violations).as("violations").isEmpty();
    assertThat(audit.logged().size()).as("sagas").isGreaterThanOrEqualTo(SAGAS_MIN);
    assertThat(lostStarts).as("lost starts").isZero();
    assertThat(signals).as("accepted signals").isPositive();
    assertThat(lostSignals).as("lost signals").isZero();
    assertThat(rejected).as("signals that failed with IllegalArgumentException").isZero();
    assertThat(exited).as("instances that exited or restarted").isZero();
  }

  private void print(String event) {
    System.out.printf(Locale.ROOT, "%6.1f s  %s%n", (System.nanoTime() - startNanos) / 1e9, event);
  }
}
