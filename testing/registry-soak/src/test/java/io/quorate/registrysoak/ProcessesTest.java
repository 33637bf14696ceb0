package io.quorate.registrysoak;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.etcdsim.process.Nodes;
import io.quorate.etcdsim.process.Program;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Freshness;
import io.quorate.registry.HeldLock;
import io.quorate.registry.Instance;
import io.quorate.registry.Registry;
import io.quorate.registry.RegistryConfig;
import io.quorate.registry.ServiceView;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the registry while the processes of lock holders and etcd members are killed or suspended.
 */
@Timeout(300)
@Tag("long")
class ProcessesTest {
  @TempDir private Path directory;

  /** Starts a cluster of the installed etcd, or of Quorate's etcd server if none is installed. */
  private Nodes start(int members) throws IOException {
    Program etcd = Program.installed().orElseGet(Program::quorate);
    return Nodes.start(etcd, members, directory.resolve("etcd"), List.of());
  }

  private Worker holder(Nodes etcd) throws Exception {
    return Worker.start(
        LockHolder.class, directory.resolve("holder.log"), etcd.endpoints().getFirst());
  }

  private static Registry connect(Nodes etcd) {
    return Registry.connect(EtcdAddress.of(etcd.endpoints().getFirst()), LockHolder.CONFIG);
  }

  @Test
  void a_suspended_owner_detects_the_loss_of_its_lock_when_it_resumes() throws Exception {
    try (Nodes etcd = start(1);
        Worker holder = holder(etcd);
        Registry other = connect(etcd)) {
      assertThat(holder.report().metrics()).containsEntry("held", 1L).containsEntry("written", 1L);
      holder.suspend();
      HeldLock next = other.lock(LockHolder.LOCK).join();
      holder.resume();
      Worker.Report late = holder.report();
      assertThat(late.metrics()).containsEntry("held", 0L).containsEntry("written", 0L);
      assertThat(late.of("token")).isLessThan(next.token());
    }
  }

  @Test
  void another_process_acquires_the_lock_of_a_killed_holder() throws Exception {
    try (Nodes etcd = start(1);
        Worker holder = holder(etcd);
        Registry other = connect(etcd)) {
      long token = holder.report().of("token");
      holder.kill();
      assertThat(other.lock(LockHolder.LOCK).join().token()).isGreaterThan(token);
    }
  }

  @Test
  void a_new_process_gets_few_calls_while_it_is_cold() throws Exception {
    Path log = directory.resolve("workers.log");
    try (Nodes etcd = start(1);
        Worker warm = Worker.start(Servers.class, log, etcd.endpoints().getFirst(), 4, false);
        Worker clients = Worker.start(Clients.class, log, etcd.endpoints().getFirst(), 10, 300)) {
      var unused = awaitCalls(warm, 3_000);
      Worker.Report before = clients.report();
      try (Worker cold = Worker.start(Servers.class, log, etcd.endpoints().getFirst(), 1, false)) {
        long others = awaitCalls(warm, 1_500);
        Worker.Report after = clients.report();
        double fraction = (double) cold.report().of("answered") / others;
        System.out.printf(
            Locale.ROOT,
            "p99 %.1f ms, and %.1f ms with a new process that has %.0f %% of the calls%n",
            before.of("p99") / 1e3,
            after.of("p99") / 1e3,
            100 * fraction);
        assertThat(fraction).isLessThan(0.15);
        assertThat(before.of("failed") + after.of("failed")).isZero();
      }
    }
  }

  /** Waits until at least so many calls were answered, and returns how many. */
  private static long awaitCalls(Worker servers, int count) {
    AtomicLong calls = new AtomicLong();
    return await()
        .pollInterval(Duration.ofMillis(100))
        .until(() -> calls.addAndGet(servers.report().of("answered")), sum -> sum >= count);
  }

  @Test
  void a_view_survives_suspended_members_and_the_loss_of_the_leader() throws Exception {
    RegistryConfig config =
        RegistryConfig.defaults()
            .watchTimeout(Duration.ofSeconds(1))
            .timeout(Duration.ofSeconds(1));
    try (Nodes etcd = start(3)) {
      int leader = etcd.leader();
      int follower = (leader + 1) % 3;
      int other = (leader + 2) % 3;
      List<String> urls = etcd.endpoints();
      EtcdAddress followerFirst =
          EtcdAddress.of(urls.get(follower), urls.get(other), urls.get(leader));
      try (Registry clients = Registry.connect(followerFirst, config);
          Registry servers = Registry.connect(EtcdAddress.of(urls.get(leader)), config)) {
        ServiceView view = clients.view("orders");
        for (int port = 1; port <= 50; port++) {
          servers.register(Instance.of("orders", "10.0.0.1").port("http", port));
          if (port == 25) {
            etcd.signal(follower, "STOP");
          }
        }
        view.when(seen -> seen.instances().size() == 50).join();

        etcd.signal(leader, "STOP"); // The cluster has lost its quorum.
        await().until(() -> view.current().freshness() instanceof Freshness.Stale);
        assertThat(view.current().instances()).hasSize(50);
        etcd.signal(leader, "CONT");
        etcd.signal(follower, "CONT");
        servers.register(Instance.of("orders", "10.0.0.1").port("http", 51));
        view.when(seen -> seen.instances().size() == 51).join();
      }
    }
  }
}
