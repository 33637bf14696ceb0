package io.quorate.sagasoak;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.harness.Release;
import io.quorate.raftsim.internal.soak.link.LinkState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class CrashTest {
  private static final int SAGAS = 30;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void a_saga_that_halts_every_process_is_parked_and_its_neighbours_finish() throws Exception {
    try (Cluster cluster = new Cluster(directory, Duration.ofSeconds(2))) {
      Client client = startWithHeldSagas(cluster);
      Order poison = client.next(Order.Kind.POISON);
      client.run("a", poison, Duration.ZERO);
      Await.until("the first process halts", () -> !halted(cluster).isEmpty());
      cluster.sql().execute("delete from hold");

      Callable<Boolean> isSettled = () -> cluster.sql().count("tx_head where status = 0") == 0;
      int halts = 0;
      while (!isSettled.call()) {
        for (String name : halted(cluster)) {
          assertThat(cluster.instance(name).process().awaitExit())
              .isEqualTo(OrderSaga.POISON_EXIT_CODE);
          assertThat(++halts).as("halts").isLessThanOrEqualTo(12);
          cluster.start(name, Release.current());
        }
        Await.until(
            "a process halts or the saga is parked",
            () -> !halted(cluster).isEmpty() || isSettled.call());
      }

      System.out.println("parked after " + halts + " halts");
      for (String name : Cluster.NAMES) {
        assertThat(client.run(name, poison, Duration.ofMinutes(1))).contains(Status.PARKED);
      }
      assertThat(client.audit().violations())
          .containsExactly(poison + ": not ended: PARKED with [reserve]");
    }
  }

  private static List<String> halted(Cluster cluster) {
    return Cluster.NAMES.stream()
        .filter(name -> !cluster.instance(name).process().isAlive())
        .toList();
  }

  @ParameterizedTest(name = "the claim is committed: {0}")
  @ValueSource(booleans = {false, true})
  void a_database_crash_during_a_claim_strands_no_saga_and_removes_no_live_member(
      boolean isCommitted) throws Exception {
    try (Cluster cluster = new Cluster(directory, RuntimeConfig.defaults().lease())) {
      Client client = startWithHeldSagas(cluster);
      Sql sql = cluster.sql();
      String members = "select number from tx_member order by number";
      List<String> survivors = sql.strings(members + " offset 1");

      try (Breakpoint claim =
          new Breakpoint(sql, "update on tx_head", "new.seq = old.seq and new.epoch > old.epoch")) {
        cluster.instance("a").process().kill();
        claim.awaitHit();
        setLinks(cluster, LinkState.STALLED);
        if (isCommitted) {
          claim.resume();
          Await.until(
              "the claim is committed",
              () -> sql.count("tx_head join tx_member on held = number") > 0);
        }
        cluster.postgres().crashAndRestart();
        setLinks(cluster, LinkState.CUT);
        setLinks(cluster, LinkState.OPEN);
      }

      sql.execute("delete from hold");
      cluster.awaitAllEnded();
      assertThat(client.audit().violations()).isEmpty();
      assertThat(sql.strings(members)).hasSize(2).isEqualTo(survivors);
    }
  }

  private static void setLinks(Cluster cluster, LinkState state) {
    Cluster.NAMES.forEach(name -> cluster.link(name).set(state));
  }

  /** Starts three replicas, the first of which has the lowest number and owns open sagas. */
  private static Client startWithHeldSagas(Cluster cluster) throws Exception {
    for (String name : Cluster.NAMES) {
      cluster.start(name, Release.current()).awaitActive();
    }
    cluster.sql().execute("insert into hold default values");
    Client client = new Client(cluster);
    for (int i = 0; i < SAGAS; i++) {
      client.run("a", client.next(Order.Kind.HELD), Duration.ZERO);
    }
    Await.until("all sagas have begun", () -> cluster.sql().count("effect") == SAGAS);
    return client;
  }
}
