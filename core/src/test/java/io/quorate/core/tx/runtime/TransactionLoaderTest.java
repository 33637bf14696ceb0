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
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("repeat")
class TransactionLoaderTest {
  @TempDir Path directory;
  private final AtomicInteger calls = new AtomicInteger();
  private final Relay relay =
      Relay.of(
          ref -> {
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
        await().until(() -> calls.get() == 1 && runtime.engine().live().size() == 0);
      }
      assertThat(rig.log.reads).containsEntry(tx("a"), 1);
    }
  }

  @Test
  void a_transaction_that_ends_during_a_load_is_not_resumed_from_the_stale_history()
      throws Exception {
    try (Rig rig = new Rig(directory)) {
      enlist(rig);
      CountDownLatch hasRead = new CountDownLatch(1);
      CountDownLatch hasEnded = new CountDownLatch(1);
      rig.log.afterNextRead.set(
          () -> {
            hasRead.countDown();
            await(hasEnded);
          });
      try (TransactionRuntime runtime = rig.open(relay)) {
        await(hasRead);
        assertThat(get(start(runtime, "a", "1"))).isInstanceOf(Outcome.Done.class);
        await().until(() -> runtime.engine().live().size() == 0);
        int polls = rig.log.polls.get();
        hasEnded.countDown();
        await().until(() -> rig.log.polls.get() > polls && runtime.engine().live().size() == 0);
      }
      assertThat(calls).hasValue(1);
    }
  }
}
