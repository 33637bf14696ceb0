package io.quorate.core.tx.runtime;

import static io.quorate.core.tx.runtime.Rig.await;
import static io.quorate.core.tx.runtime.Rig.get;
import static io.quorate.core.tx.runtime.Rig.input;
import static io.quorate.core.tx.runtime.Rig.start;
import static io.quorate.core.tx.runtime.Rig.tx;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("repeat")
class LoaderTest {
  @TempDir Path directory;
  private final AtomicInteger calls = new AtomicInteger();
  private final Relay relay =
      Relay.of(ref -> {
        calls.incrementAndGet();
        return Relay.ok();
      });

  private void enlist(Rig rig) throws Exception {
    Epoch epoch = rig.log.acquire("rig", Duration.ofSeconds(10));
    rig.log.append(epoch, List.of(relay.enlist(tx("a"), input("1"), rig.log.now())));
  }

  @Test
  void recovery_reads_a_history_once() throws Exception {
    try (Rig rig = new Rig(directory)) {
      enlist(rig);
      try (TransactionRuntime runtime =
          rig.open(Rig.QUICK.withPollInterval(Duration.ofMinutes(1)), relay)) {
        await().until(() -> calls.get() == 1 && runtime.engine().entries().active() == 0);
      }
      assertThat(rig.log.reads).containsEntry(tx("a"), 1);
    }
  }

  @Test
  void a_start_during_a_load_does_not_run_the_transaction_again() throws Exception {
    try (Rig rig = new Rig(directory)) {
      enlist(rig);
      CountDownLatch hasRead = new CountDownLatch(1);
      CountDownLatch isQueued = new CountDownLatch(1);
      rig.log.afterNextRead.set(() -> {
        hasRead.countDown();
        await(isQueued);
      });
      try (TransactionRuntime runtime = rig.open(relay)) {
        await(hasRead);
        var outcome = start(runtime, "a", "1");
        isQueued.countDown();
        assertThat(get(outcome)).isInstanceOf(Outcome.Done.class);
        int polls = rig.log.polls.get();
        await()
            .until(() -> rig.log.polls.get() > polls && runtime.engine().entries().active() == 0);
      }
      assertThat(calls).hasValue(1);
    }
  }

  @Test
  void a_load_that_is_queued_behind_other_jobs_reads_only_after_them() throws Exception {
    try (Rig rig = new Rig(directory);
        TransactionRuntime runtime = rig.open(relay)) {
      CountDownLatch isQueued = new CountDownLatch(1);
      runtime.engine().entries().submit(tx("a"), entry -> await(isQueued));
      CountDownLatch isLoaded = new CountDownLatch(1);

      runtime.engine().loader().loadDue(tx("a"), null, isLoaded::countDown);
      var early = Map.copyOf(rig.log.reads);
      isQueued.countDown();
      await(isLoaded);

      assertThat(early).isEmpty();
      assertThat(rig.log.reads).containsEntry(tx("a"), 1);
    }
  }
}
