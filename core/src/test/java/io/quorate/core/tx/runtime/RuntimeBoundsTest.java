package io.quorate.core.tx.runtime;

import static io.quorate.core.tx.runtime.Rig.QUICK;
import static io.quorate.core.tx.runtime.Rig.get;
import static io.quorate.core.tx.runtime.Rig.input;
import static io.quorate.core.tx.runtime.Rig.start;
import static io.quorate.core.tx.runtime.Rig.tx;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.log.TxHead;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The limits on recovery and on closing. */
@Timeout(300)
@Tag("repeat")
class RuntimeBoundsTest {
  @TempDir Path directory;
  private final List<String> called = new CopyOnWriteArrayList<>();
  private final Semaphore answers = new Semaphore(0);
  private final Relay slow =
      Relay.of(ref -> {
        called.add(ref.tx() + "/" + ref.branch());
        answers.acquireUninterruptibly();
        return Relay.ok();
      });

  @Test
  void recovery_keeps_at_most_live_max_transactions_in_memory() throws Exception {
    try (Rig rig = new Rig(directory)) {
      Epoch epoch = rig.log.acquire("rig", Duration.ofSeconds(10));
      for (int i = 0; i < 40; i++) {
        rig.log.append(epoch, List.of(slow.enlist(tx("t" + i), input("1"), rig.log.now())));
      }
      // With this poll interval, only an eviction can wake the loop in time.
      RuntimeConfig config = QUICK.withLiveMax(5).withPollInterval(Duration.ofMinutes(1));

      try (TransactionRuntime runtime = rig.open(config, slow)) {
        for (int ended = 0; ended < 40; ended++) {
          int expected = Math.min(40, ended + 5);
          await().until(() -> called.size() >= expected);
          assertThat(called).hasSize(expected);
          assertThat(runtime.engine().entries().active()).isLessThanOrEqualTo(5);
          answers.release();
        }
      }

      assertThat(rig.log.list(Set.of(TxHead.Status.ENDED), null, 100)).hasSize(40);
    }
  }

  @Test
  void close_starts_new_calls_only_in_the_first_half_of_the_close_wait() throws Exception {
    try (Rig rig = new Rig(directory)) {
      Duration wait = Duration.ofHours(1);
      TransactionRuntime runtime =
          rig.open(QUICK.withCloseWait(wait).withLease(Duration.ofDays(1)), slow);
      var outcome = start(runtime, "a", "3");
      await().until(() -> called.size() == 1);
      Thread closing = Thread.ofPlatform().start(runtime::close);
      await().until(() -> closing.getState() == Thread.State.TIMED_WAITING);

      answers.release();
      await().until(() -> called.size() == 2);
      rig.advance(wait.dividedBy(2));
      answers.release();
      closing.join();

      assertThat(called).containsExactly("a/leg-0", "a/leg-1");
      assertThat(get(outcome)).isInstanceOf(Outcome.Pending.class);
      answers.release();
      try (TransactionRuntime next = rig.open(slow)) {
        assertThat(get(start(next, "a", "3"))).isInstanceOf(Outcome.Done.class);
      }
      assertThat(called).containsExactly("a/leg-0", "a/leg-1", "a/leg-2");
    }
  }
}
