package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.etcd.api.KVGrpc;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A lock holder at three members that keep simple tokens as etcd does, in virtual time. */
class TokenFailoverTest {
  private static final Duration INTERVAL = Duration.ofSeconds(65);

  private final PasswordEtcd etcd = new PasswordEtcd();
  private final VirtualWorld world = etcd.world;
  private final List<PasswordEtcd.Member> members = etcd.members;
  private final List<PasswordEtcd.Member> logins = etcd.logins;
  private final Registry registry = etcd.open();
  private HeldLock lock;

  @BeforeEach
  void acquireLock() {
    CompletableFuture<HeldLock> acquired = registry.lock("job");
    world.await(() -> assertThat(acquired).isCompleted());
    lock = acquired.join();
    logins.clear();
  }

  @AfterEach
  void stop() {
    etcd.close();
  }

  @Test
  void a_failover_needs_no_login_and_costs_one_request_a_minute() {
    Faults idle = members.getLast().network;
    long before = idle.count(KVGrpc.getTxnMethod());
    world.advance(PasswordEtcd.TOKEN_TTL.plusSeconds(90));
    assertThat(idle.count(KVGrpc.getTxnMethod()) - before).isEqualTo(6);

    members.getFirst().network.kill();
    world.advance(INTERVAL);

    assertThat(logins).isEmpty();
    assertThat(lock.isHeld()).isTrue();
  }

  @Test
  void restarted_members_cause_one_login_for_which_no_request_waits() {
    etcd.loginTime = Duration.ofSeconds(2);
    members.get(1).lastSeenNanos.clear();
    members.get(2).lastSeenNanos.clear();
    world.advance(Duration.ofSeconds(50));
    world.await(() -> assertThat(logins).isNotEmpty());

    CompletableFuture<?> read = registry.services();
    world.advance(Duration.ofMillis(100));
    assertThat(read).isCompleted();

    world.advance(etcd.loginTime);
    members.getFirst().network.kill();
    world.advance(INTERVAL);
    assertThat(logins).containsExactly(members.get(1));
    assertThat(lock.isHeld()).isTrue();
  }

  @Test
  void requests_keep_the_old_token_if_the_background_login_fails() {
    etcd.rejectsPassword = true;
    members.getLast().lastSeenNanos.clear();

    world.advance(INTERVAL.multipliedBy(2));

    assertThat(logins).containsExactly(members.getLast(), members.getLast());
    assertThat(lock.isHeld()).isTrue();
  }

  @Test
  void a_rejected_hedge_causes_no_login() {
    members.getLast().lastSeenNanos.clear();

    members.getFirst().network.suspend();
    world.advance(Duration.ofSeconds(30));

    assertThat(logins).isEmpty();
    assertThat(lock.isHeld()).isTrue();
  }
}
