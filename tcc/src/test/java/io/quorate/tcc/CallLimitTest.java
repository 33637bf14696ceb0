package io.quorate.tcc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.internal.tx.call.WaitObserver;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.commitment.Terms;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.core.tx.machine.TxEvent;
import io.quorate.core.tx.machine.TxObserver;
import io.quorate.core.tx.runtime.ReusedIdException;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.testkit.sim.SimTransactionLog;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a participant's concurrency limit, and repeated runs with the same transaction ID. */
@Timeout(300)
@Tag("repeat")
class CallLimitTest {
  private static final Duration LONG = Duration.ofHours(1);

  @Test
  void a_repeated_confirm_whose_key_expires_during_the_wait_is_not_sent() throws Exception {
    AtomicInteger hours = new AtomicInteger();
    AtomicInteger confirms = new AtomicInteger();
    var seats =
        Participant.named("seats", Codec.bytes(), Codec.bytes())
            .calls((ref, seat) ->
                ref.phase() == Phase.CONFIRM && confirms.incrementAndGet() == 1
                    ? new Verdict.Unknown("response lost")
                    : new Verdict.Ok(seat))
            .external(
                ExternalApi.defaults().withOwnClient(true).withKeyLifetime(Duration.ofDays(1)))
            .atMost(1);
    class LongWait implements TxObserver, WaitObserver {
      @Override
      public void on(TxEvent event) {}

      @Override
      public void onWaitingCalls(ProtocolId protocol, BranchRef ref, int change) {
        hours.set(ref.attempt() == 1 ? 0 : 24);
      }
    }
    var log = SimTransactionLog.on(() -> Instant.now().plus(Duration.ofHours(hours.get())));
    var config =
        TccConfig.defaults().withRuntime(RuntimeConfig.defaults().withObserver(new LongWait()));
    try (var tcc = TccCoordinator.open(log, config, seats)) {
      assertThat(tcc.runAsync(new TxId("a"), LONG, seats.with(new byte[1])).get())
          .isInstanceOf(Outcome.Parked.class)
          .asString()
          .contains("no valid idempotency key");
      assertThat(confirms).hasValue(1);
    }
  }

  @Test
  void a_second_try_waits_until_a_cancel_has_interrupted_the_first(@TempDir Path directory)
      throws Exception {
    AtomicInteger nonce = new AtomicInteger();
    Codec<String> salted =
        Codec.of(
            "salted",
            text -> (nonce.incrementAndGet() + ":" + text).getBytes(UTF_8),
            bytes -> new String(bytes, UTF_8).split(":", 2)[1]);
    BlockingQueue<String> tried = new LinkedBlockingQueue<>();
    var seats =
        Participant.named("seats", salted, salted)
            .calls((ref, seat) -> {
              if (ref.phase() == Phase.TRY && tried.add(seat) && seat.equals("slow")) {
                new CountDownLatch(1).await();
              }
              return new Verdict.Ok(salted.encode(seat));
            })
            .atMost(1)
            .on(new Terms(LONG, Retry.never(), Retry.forever()));
    try (var log = FileTransactionLog.open(directory);
        var tcc = TccCoordinator.open(log, seats)) {
      var slow = tcc.runAsync(new TxId("a"), LONG, seats.with("slow"));
      assertThat(tried.take()).isEqualTo("slow");
      var next = tcc.runAsync(new TxId("b"), LONG, seats.with("window"));
      assertThat(tried.poll(200, TimeUnit.MILLISECONDS)).isNull();
      tcc.cancel(new TxId("a"), "customer left").get();
      assertThat(slow.get()).isInstanceOf(Outcome.Undone.class);
      assertThat(next.get()).isInstanceOf(Outcome.Done.class);
      assertThat(tcc.run(new TxId("b"), LONG, seats.with("window")))
          .isInstanceOf(Outcome.Done.class);
      assertThatThrownBy(() -> tcc.run(new TxId("b"), LONG, seats.with("aisle")))
          .isInstanceOf(ReusedIdException.class);
    }
  }
}
