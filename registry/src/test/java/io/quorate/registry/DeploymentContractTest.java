package io.quorate.registry;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Discovery, configuration, locks and elections behave alike however etcd is deployed. */
@Timeout(300)
@SuppressWarnings("try")
class DeploymentContractTest {
  private static final List<String> SERVICES = List.of("orders", "refund", "search");

  /** For tests that are not about lease expiry, so that a busy machine cannot cause one. */
  private static final RegistryConfig LONG_TIMEOUTS =
      RegistryConfig.defaults().timeout(Duration.ofMinutes(1)).ttl(Duration.ofSeconds(30));

  /** Two processes, of which the first holds a lock and leads an election. */
  private static final class Pair implements AutoCloseable {
    final Registry first;
    final Registry second;
    final List<ServiceView> views;
    final ConfigView<Map<String, String>> limits;
    final ElectionView election;
    final HeldLock lock;
    final HeldLock leadership;
    private int rounds;

    Pair(Registry first, Registry second) {
      this.first = first;
      this.second = second;
      views = SERVICES.stream().map(second::view).toList();
      limits = second.config("limits", entries -> entries);
      election = second.election("cron");
      views.forEach(view -> view.first().join());
      lock = first.lock("job").join();
      leadership = first.campaign("cron", "first").join();
    }

    void assertChangesArrive() {
      int round = ++rounds;
      SERVICES.forEach(service -> first.register(Instance.of(service, service + round)));
      first.configuration("limits").change(entries -> Map.of("round", "" + round)).join();
      await()
          .untilAsserted(() -> {
            for (ServiceView view : views) {
              assertThat(view.current().instances())
                  .hasSize(round)
                  .allMatch(each -> each.host().startsWith(each.service()));
              assertThat(view.current().freshness()).isInstanceOf(Freshness.Live.class);
            }
            assertThat(limits.current().value()).contains(Map.of("round", "" + round));
          });
    }

    void assertStillHeld() throws InterruptedException {
      assertThat(second.lock("job", Duration.ZERO)).isEmpty();
      assertThat(lock.put("guarded", new byte[1]).join()).isPositive();
      assertThat(List.of(lock, leadership)).allMatch(HeldLock::isHeld);
    }

    void assertHandover() {
      var waiting = second.lock("job");
      var candidate = second.campaign("cron", "second");
      lock.close();
      leadership.close();
      assertThat(waiting.join().token()).isGreaterThan(lock.token());
      var leader = new ElectionView.Leader("second", candidate.join().token());
      await().untilAsserted(() -> assertThat(election.leader()).contains(leader));
    }

    @Override
    public void close() {
      first.close();
      second.close();
    }
  }

  @Tag("integration")
  @ParameterizedTest
  @EnumSource
  void the_contract_holds(Deployment.Kind kind, @TempDir Path directory) throws Exception {
    try (Deployment etcd = new Deployment(kind, directory)) {
      etcd.start();
      try (Pair pair = new Pair(etcd.connect(LONG_TIMEOUTS), etcd.connect(LONG_TIMEOUTS))) {
        pair.assertChangesArrive();
        pair.assertStillHeld();
        pair.assertHandover();
      }
    }
  }

  /**
   * Locks are only guaranteed to survive if the client has the list of members. etcd's grpc-proxy
   * does not fail over from a suspended member.
   */
  @Tag("long")
  @ParameterizedTest
  @MethodSource("faults")
  void the_contract_holds_with_one_bad_member(
      Deployment.Kind kind, boolean isLeader, String signal, @TempDir Path directory)
      throws Exception {
    RegistryConfig defaults = RegistryConfig.defaults();
    try (Deployment etcd = new Deployment(kind, directory)) {
      etcd.start();
      int victim = (etcd.leader() + (isLeader ? 0 : 1)) % 3;
      etcd.preferred = victim;
      try (Pair pair = new Pair(etcd.connect(defaults), etcd.connect(defaults));
          Registry command = etcd.connect(defaults)) {
        pair.assertChangesArrive();
        etcd.preferred = (victim + 2) % 3;
        try (Registry neighbour = etcd.connect(defaults)) {
          HeldLock other = neighbour.lock("other").join();
          etcd.signal(victim, signal);
          if (kind == Deployment.Kind.LIST) {
            CompletableFuture.allOf(
                    pair.lock.put("guarded", new byte[1]),
                    other.put("guarded", new byte[1]),
                    command.services(),
                    command.undrain("orders", "orders1"))
                .join();
            await().during(defaults.ttl()).until(other::isHeld);
            pair.assertStillHeld();
          } else if (kind == Deployment.Kind.GRPC_PROXY && signal.equals("STOP")) {
            await().until(() -> pair.limits.freshness() instanceof Freshness.Stale);
            etcd.signal(victim, "KILL");
          }
          await()
              .ignoreExceptions()
              .until(() ->
                  pair.first.configuration("probe").change(entries -> Map.of("a", "b")).join() > 0);
          pair.assertChangesArrive();
          pair.assertHandover();
        }
      }
    }
  }

  static Stream<Object[]> faults() {
    return Stream.of(Deployment.Kind.values())
        .skip(1)
        .flatMap(kind ->
            Stream.of("KILL", "STOP")
                .flatMap(signal ->
                    Stream.of(true, false).map(isLeader -> new Object[] {kind, isLeader, signal})));
  }

  @Tag("long")
  @ParameterizedTest
  @EnumSource(names = {"ONE_MEMBER", "LIST"})
  void after_a_restore_views_and_keys_are_reconciled(Deployment.Kind kind, @TempDir Path directory)
      throws Exception {
    try (Deployment etcd = new Deployment(kind, directory)) {
      etcd.start();
      try (Pair pair = new Pair(etcd.connect(LONG_TIMEOUTS), etcd.connect(LONG_TIMEOUTS))) {
        pair.assertChangesArrive();
        etcd.backUp();
        pair.lock.close();
        HeldLock later = pair.second.lock("job").join();
        pair.assertChangesArrive();

        etcd.restore();

        later.lost().join();
        await()
            .untilAsserted(
                () -> assertThat(pair.limits.current().value()).contains(Map.of("round", "1")));
        pair.second.lock("job").join();
        pair.assertChangesArrive();
      }
    }
  }
}
