package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.seed.SeededRandom;
import io.quorate.testkit.seed.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks mutual exclusion and fencing in random histories with network faults and etcd outages. */
@Tag("long")
class LockHistoryTest {
  private static final int SEEDS = 300;
  private static final int STEPS = 600;
  private static final Duration STEP = Duration.ofMillis(100);

  /** A process that repeatedly requests the lock, writes under it and releases it. */
  private static final class Contender {
    final Faults faults = new Faults();
    final Registry registry;
    @Nullable CompletableFuture<HeldLock> lock;
    boolean wasGrantedLostLock;

    Contender(VirtualWorld world) {
      registry = world.registry(faults);
    }

    boolean isHolding() {
      return lock != null && lock.isDone() && !lock.isCancelled() && lock.join().isHeld();
    }
  }

  /** A write that etcd has accepted. */
  private record Written(long revision, long token) {}

  private static void act(Contender contender, SeededRandom random, List<Written> history) {
    CompletableFuture<HeldLock> lock = contender.lock;
    if (lock == null) {
      contender.lock = contender.registry.lock("jobs");
      var unused =
          contender.lock.thenAccept(held -> contender.wasGrantedLostLock |= !held.isHeld());
    } else if (!lock.isDone()) {
      if (random.below(20) == 0) {
        lock.cancel(false);
        contender.lock = null;
      }
    } else if (random.below(10) == 0) {
      lock.join().close();
      contender.lock = null;
    } else {
      // Write even if the lock was lost long ago: fencing must reject that.
      long token = lock.join().token();
      var unused =
          lock.join()
              .put("state", new byte[] {1})
              .thenAccept(revision -> history.add(new Written(revision, token)));
    }
  }

  private static void fault(
      VirtualWorld world, Contender contender, boolean isRevoking, SeededRandom random) {
    Faults faults = contender.faults;
    switch (random.below(10)) {
      case 0 -> faults.kill();
      case 1 -> faults.suspend();
      case 2 -> world.kill();
      case 3 -> world.restart();
      case 4 -> {
        if (isRevoking) {
          OutageHistoryTest.revokeAll(world);
        }
      }
      case 5, 6 -> faults.network = () -> OutageHistoryTest.slow(world, random);
      case 7 -> faults.network = () -> Runnable::run;
      default -> faults.heal();
    }
  }

  @Test
  @Timeout(300)
  void a_lock_has_at_most_one_holder_and_accepted_tokens_never_decrease() {
    AtomicInteger writes = new AtomicInteger();
    Seeds.check(SEEDS, random -> writes.addAndGet(run(random)));
    assertThat(writes).hasValueGreaterThan(SEEDS * 10);
  }

  /** Returns how many writes were accepted. */
  private static int run(SeededRandom random) {
    VirtualWorld world = new VirtualWorld(random.nextLong());
    List<Contender> all = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      all.add(new Contender(world));
    }
    List<Written> history = new ArrayList<>();
    // Revoking a lease frees the lock before its holder can notice, so such runs check only the
    // order of fencing tokens.
    boolean isRevoking = random.chance(0.5);
    for (int step = 0; step < STEPS; step++) {
      Contender one = all.get(random.below(all.size()));
      if (random.below(30) == 0) {
        fault(world, one, isRevoking, random);
      } else if (step % 2 == 0) {
        world.inRequest(() -> act(one, random, history));
      } else {
        act(one, random, history);
      }
      world.advance(STEP);
      assertThat(all).as("step %d", step).noneMatch(each -> each.wasGrantedLostLock);
      if (!isRevoking) {
        assertThat(all.stream().filter(Contender::isHolding))
            .as("step %d", step)
            .hasSizeLessThanOrEqualTo(1);
      }
    }
    history.sort(Comparator.comparingLong(Written::revision));
    assertThat(history.stream().map(Written::token)).isSorted();

    // Liveness: once faults are healed and all contenders are closed, the lock can be acquired.
    world.restart();
    all.forEach(each -> each.faults.network = () -> Runnable::run);
    world.advance(world.ttl());
    all.forEach(each -> each.registry.close());
    Registry last = world.registry(new Faults());
    CompletableFuture<HeldLock> free = last.lock("jobs");
    world.await(() -> assertThat(free).isCompleted());
    last.close();
    world.close();
    return history.size();
  }
}
