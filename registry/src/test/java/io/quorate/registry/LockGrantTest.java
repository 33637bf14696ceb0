package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.LeaseGrpc;
import io.quorate.testkit.seed.SeededRandom;
import io.quorate.testsupport.Scaled;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A lock is granted only with a lease that can keep it, in virtual time. */
@Timeout(900)
final class LockGrantTest {
  private static final String KEYS = "quorate/v1/locks/jobs/";

  @AutoClose private final VirtualWorld world = new VirtualWorld();
  private final Faults faults = new Faults();
  private final Registry registry = world.registry(faults);

  private HeldLock await(CompletableFuture<HeldLock> lock) {
    world.await(() -> assertThat(lock).isDone());
    return lock.join();
  }

  /** Lets the first renewal fail, while half of the lease remains. */
  private void failFirstRenewal() {
    await(registry.lock("other")).close();
    faults.failsRenewals = true;
    world.advance(world.ttl().dividedBy(2));
  }

  @Test
  @Tag("scaled")
  void after_an_outage_one_candidate_leads_and_no_grant_is_lost() {
    List<Long> lostGrants = new ArrayList<>();
    List<Long> leaderless = new ArrayList<>();
    Scaled.seeds(40, 600).forEach(seed -> electThroughOutage(seed, lostGrants, leaderless));

    System.out.printf(
        "%d outages: %d lost grants, %d elections without a leader%n",
        Scaled.count(40, 600), lostGrants.size(), leaderless.size());
    assertThat(lostGrants).as("seeds with a lost grant").isEmpty();
    assertThat(leaderless).as("seeds without a leader").isEmpty();
  }

  private static void electThroughOutage(long seed, List<Long> lostGrants, List<Long> leaderless) {
    var random = new SeededRandom(seed);
    try (var world = new VirtualWorld(seed)) {
      List<HeldLock> elected = new ArrayList<>();
      for (int n = 0; n < 3; n++) {
        Faults link = new Faults();
        Duration delay = Duration.ofMillis(random.between(1, 20));
        link.network = () -> message -> world.time.after(delay, message);
        var unused = world.registry(link).campaign("scheduler", "c" + n).thenAccept(elected::add);
        world.advance(Duration.ofMillis(random.between(200, 3_000)));
      }
      assertThat(elected).as("seed %d", seed).hasSize(1);

      if (random.chance(0.5)) {
        world.kill();
      } else {
        world.suspend();
      }
      world.advance(Duration.ofMillis(random.between(2_000, 14_000)));
      world.restart();
      world.advance(world.ttl().multipliedBy(3));

      // Nothing has failed since the restart, so only the first leader may have lost.
      elected.stream().skip(1).filter(lock -> !lock.isHeld()).forEach(lock -> lostGrants.add(seed));
      if (elected.stream().noneMatch(HeldLock::isHeld)) {
        leaderless.add(seed);
      }
    }
  }

  @Test
  void a_failed_renewal_is_retried_immediately_for_a_free_lock() {
    failFirstRenewal();
    faults.failsRenewals = false;
    long renewals = faults.count(LeaseGrpc.getLeaseKeepAliveMethod());

    CompletableFuture<HeldLock> lock = registry.lockWithin("jobs", Duration.ZERO);

    assertThat(faults.count(LeaseGrpc.getLeaseKeepAliveMethod())).isEqualTo(renewals + 1);
    HeldLock held = await(lock);
    world.advance(world.ttl().multipliedBy(2));
    assertThat(held.isHeld()).isTrue();
  }

  @Test
  void a_try_lock_whose_renewals_fail_never_reports_a_free_lock_as_held() {
    failFirstRenewal();

    CompletableFuture<HeldLock> lock = registry.lockWithin("jobs", Duration.ZERO);
    var wasHeld = lock.thenApply(HeldLock::isHeld);
    world.advance(Duration.ofSeconds(1));
    assertThat(lock.isCancelled()).isFalse();
    assertThat(wasHeld).isNotCompleted();

    world.await(() -> assertThat(lock).isDone());
    assertThat(wasHeld.exceptionally(why -> why.getCause() instanceof RegistryUnavailableException))
        .isCompletedWithValue(true);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void the_successor_of_a_deferred_waiter_acquires_as_soon_as_that_leaves(boolean isClosed) {
    failFirstRenewal();
    CompletableFuture<HeldLock> deferred = registry.lock("jobs");
    CompletableFuture<HeldLock> successor = world.registry(new Faults()).lock("jobs");
    world.advance(Duration.ofSeconds(1));
    assertThat(world.all(KEYS)).hasSize(2);
    assertThat(List.of(deferred, successor)).noneMatch(CompletableFuture::isDone);

    if (isClosed) {
      registry.close();
    } else {
      deferred.cancel(false);
    }
    world.advance(Duration.ofMillis(10));

    assertThat(successor).isCompletedWithValueMatching(HeldLock::isHeld);
    long requests = faults.count(KVGrpc.getTxnMethod());
    world.advance(Duration.ofSeconds(3));
    assertThat(faults.count(KVGrpc.getTxnMethod())).isEqualTo(requests);
  }

  @Test
  void a_holder_keeps_its_lock_through_a_failed_renewal() {
    HeldLock held = await(registry.lock("jobs"));
    failFirstRenewal();

    faults.heal(); // The watch resumes, so the holder checks its place again.
    world.advance(Duration.ofSeconds(1));

    assertThat(held.isHeld()).isTrue();
  }

  @Test
  void a_healthy_try_lock_takes_two_transactions_and_no_renewal() {
    await(registry.lock("other"));
    long before = faults.count(KVGrpc.getTxnMethod());

    assertThat(await(registry.lockWithin("jobs", Duration.ZERO)).isHeld()).isTrue();

    assertThat(faults.count(KVGrpc.getTxnMethod())).isEqualTo(before + 2);
    assertThat(faults.count(LeaseGrpc.getLeaseKeepAliveMethod())).isZero();
  }

  @Test
  void try_locks_succeed_with_the_shortest_ttl_on_a_slow_network() {
    Faults slow = new Faults();
    slow.network = () -> message -> world.time.after(Duration.ofMillis(350), message);
    Registry distant = world.registry(slow, world.config().ttl(Duration.ofSeconds(2)));

    for (int n = 0; n < 200; n++) {
      CompletableFuture<HeldLock> lock = distant.lockWithin("jobs", Duration.ZERO);
      var wasHeld = lock.thenApply(HeldLock::isHeld);
      await(lock).close();
      assertThat(wasHeld).as("try-lock %d", n).isCompletedWithValue(true);
      world.advance(Duration.ofMillis(10L * (n % 70)));
    }
  }
}
