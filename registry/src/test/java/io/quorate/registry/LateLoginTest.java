package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.quorate.etcd.api.KVGrpc;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Logins that take longer than their timeout, and tokens from before a restore. */
final class LateLoginTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  @AutoClose private final PasswordEtcd etcd = new PasswordEtcd();
  private final VirtualWorld world = etcd.world;
  private final PasswordEtcd.Member first = etcd.members.getFirst();

  private Registry open(int members) {
    return etcd.open(
        etcd.members.stream().limit(members).map(PasswordEtcd.Member::channel).toList());
  }

  private void awaitRead(Registry registry) {
    AtomicReference<CompletableFuture<?>> read = new AtomicReference<>(registry.services());
    world.await(() ->
        assertThat(
                read.updateAndGet(
                    last -> last.isCompletedExceptionally() ? registry.services() : last))
            .isCompleted());
  }

  private void awaitLive(List<ServiceView> views) {
    world.await(() ->
        assertThat(views).allMatch(view -> view.current().freshness() instanceof Freshness.Live));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void requests_succeed_again_after_a_restore(int members) {
    Registry registry = open(members);
    awaitRead(registry);

    etcd.restore();

    awaitRead(registry);
    assertThat(etcd.logins).hasSize(2);
  }

  @Test
  void a_process_that_only_watches_follows_a_restore() {
    Registry registry = open(1);
    List<ServiceView> views = List.of(registry.view("stock"));
    awaitLive(views);

    etcd.restore();
    world.advance(Duration.ofMinutes(1));

    awaitLive(views);
    assertThat(etcd.logins).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 4, 5, 7, 20})
  void a_frozen_cluster_causes_no_login(int seconds) {
    Registry registry = etcd.open();
    awaitRead(registry);

    etcd.members.forEach(member -> member.network.suspend());
    var unused = registry.services();
    world.advance(Duration.ofSeconds(seconds));
    etcd.members.forEach(member -> member.network.heal());

    awaitRead(registry);
    world.advance(Duration.ofSeconds(30));
    assertThat(etcd.logins).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_fleet_returns_although_its_logins_wait_far_longer_than_their_timeout(boolean isRestore) {
    List<ServiceView> fleet =
        IntStream.range(0, 60).mapToObj(i -> etcd.open().view("stock")).toList();
    awaitLive(fleet);
    etcd.logins.clear();
    etcd.loginTime = Duration.ofMillis(500);

    if (isRestore) {
      etcd.restore();
    } else {
      etcd.restart();
    }
    world.advance(Duration.ofSeconds(20));

    awaitLive(fleet);
    assertThat(etcd.logins).hasSizeBetween(fleet.size(), 4 * fleet.size());
  }

  @Test
  void a_caller_fails_after_one_timeout_and_the_next_one_uses_the_late_token() {
    etcd.loginTime = TIMEOUT.multipliedBy(3);
    Registry registry = open(1);

    CompletableFuture<?> read = registry.services();
    world.advance(TIMEOUT.plusMillis(500));
    assertThat(read).isCompletedExceptionally();

    world.advance(etcd.loginTime);
    awaitRead(registry);
    assertThat(etcd.logins).hasSize(1);
  }

  @Test
  void a_member_gets_two_logins_which_end_after_twenty_timeouts() {
    first.swallowsLogins = true;
    Registry registry = open(1);
    for (int i = 0; i < 10; i++) {
      var unused = registry.services();
      world.advance(TIMEOUT.plusMillis(500));
    }
    assertThat(etcd.logins).hasSize(2);
    assertThat(etcd.openLogins).isEqualTo(2);

    world.advance(TIMEOUT.multipliedBy(10));
    assertThat(etcd.openLogins).isZero();
    first.swallowsLogins = false;
    awaitRead(registry);
  }

  @Test
  void another_member_behind_the_same_address_gets_its_own_login() {
    var target = new AtomicReference<>(first);
    Registry registry =
        etcd.open(
            List.of(
                new Channel() {
                  @Override
                  public <Q, R> ClientCall<Q, R> newCall(
                      MethodDescriptor<Q, R> method, CallOptions options) {
                    return target.get().channel().newCall(method, options);
                  }

                  @Override
                  public String authority() {
                    return "balancer";
                  }
                }));
    first.swallowsLogins = true;
    for (int i = 0; i < 3; i++) {
      var unused = registry.services();
      world.advance(TIMEOUT.plusMillis(500));
    }

    target.set(etcd.members.getLast());
    CompletableFuture<?> read = registry.services();
    world.advance(Duration.ofMillis(500));

    assertThat(read).isCompleted();
    assertThat(etcd.logins).containsExactly(first, first, etcd.members.getLast());
  }

  @Test
  void a_login_at_a_member_that_freezes_ends_after_one_timeout() {
    etcd.loginTime = Duration.ofHours(1);
    first.network.hold(KVGrpc.getTxnMethod());

    var unused = open(1).services();
    world.advance(TIMEOUT.plusMillis(500));

    assertThat(etcd.logins).hasSize(1);
    assertThat(etcd.openLogins).isZero();
  }

  @Test
  void logins_that_were_lost_during_an_election_do_not_hold_up_the_next_one() {
    first.hasLeader = false;
    first.swallowsLogins = true;
    Registry registry = open(1);
    for (int i = 0; i < 3; i++) {
      var unused = registry.services();
      world.advance(TIMEOUT.plusMillis(500));
    }

    first.hasLeader = true;
    first.swallowsLogins = false;
    CompletableFuture<?> read = registry.services();
    world.advance(Duration.ofMillis(500));

    assertThat(read).isCompleted();
  }

  @Test
  void closing_cancels_an_open_login() {
    first.swallowsLogins = true;
    Registry registry = open(1);
    var unused = registry.services();
    world.advance(TIMEOUT.multipliedBy(2));
    assertThat(etcd.openLogins).isOne();

    registry.close();
    world.advance(Duration.ofMillis(500));

    assertThat(etcd.openLogins).isZero();
  }
}
