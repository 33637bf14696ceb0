package io.quorate.core.internal.tx.engine;

import static io.quorate.core.tx.runtime.Rig.await;
import static io.quorate.core.tx.runtime.Rig.get;
import static io.quorate.core.tx.runtime.Rig.tx;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.machine.Call;
import io.quorate.core.tx.runtime.ManualTimers;
import io.quorate.core.tx.runtime.Relay;
import io.quorate.core.tx.runtime.Rig;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.helpers.SubstituteLogger;

/**
 * Tests that each call yields exactly one verdict, and that interrupts do not leak out of a call.
 */
@Tag("repeat")
class CallRunnerTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final Duration GRACE = Duration.ofSeconds(1);

  private final ManualTimers timers = new ManualTimers();
  private CallRunner runner = runner(Loggers.runtime());
  private final AtomicInteger verdictCount = new AtomicInteger();
  private final AtomicBoolean interruptedInHandler = new AtomicBoolean();

  private CallRunner runner(Logger logger) {
    return new CallRunner(timers, () -> 0, GRACE, new Observers(List.of()), logger);
  }

  private CompletableFuture<Verdict> start(Function<BranchRef, Verdict> participant) {
    BranchRef ref =
        new BranchRef(tx("a"), "leg-0", Phase.TRY, 1, new Epoch("rig", 1), Instant.EPOCH);
    Relay relay = new Relay("relay", 1, TIMEOUT, participant);
    Relay.State state =
        new Relay.State(tx("a"), ref.epoch(), Instant.EPOCH, 1, 0, 1, 1, Relay.Status.RUNNING);
    CompletableFuture<Verdict> result = new CompletableFuture<>();
    runner.start(
        relay,
        state,
        new Call(ref, TIMEOUT),
        Thread::startVirtualThread,
        (verdict, hasReturned) -> {
          verdictCount.incrementAndGet();
          interruptedInHandler.compareAndSet(false, Thread.currentThread().isInterrupted());
          result.complete(verdict);
        });
    return result;
  }

  private void assertNothingLeaked() {
    runner.awaitNone(Duration.ofSeconds(Rig.TIMEOUT_SECONDS));
    assertThat(interruptedInHandler).isFalse();
    assertThat(timers.waiting()).as("timers left behind").isZero();
  }

  @Test
  void a_verdict_before_the_timeout_is_delivered_unchanged() throws Exception {
    assertThat(get(start(ref -> new Verdict.No("sold out")))).isEqualTo(new Verdict.No("sold out"));
    assertNothingLeaked();
    assertThat(verdictCount).hasValue(1);
  }

  @Test
  void an_exception_an_error_or_a_null_result_becomes_an_unknown_verdict() throws Exception {
    assertThat(
            get(
                start(ref -> {
                  throw new IllegalStateException("broken");
                })))
        .isEqualTo(new Verdict.Unknown("java.lang.IllegalStateException: broken"));
    assertThat(
            get(
                start(ref -> {
                  throw new StackOverflowError();
                })))
        .isInstanceOf(Verdict.Unknown.class);
    assertThat(get(start(CallRunnerTest::returnNull))).isInstanceOf(Verdict.Unknown.class);
    assertNothingLeaked();
  }

  @Test
  void a_logger_that_throws_does_not_hold_back_the_verdict() throws Exception {
    AtomicBoolean hasLogged = new AtomicBoolean();
    runner =
        runner(
            new SubstituteLogger("broken", null, /* createdPostInitialization= */ true) {
              @Override
              public void warn(String format, Object... arguments) {
                hasLogged.set(true);
                throw new NoSuchMethodError("another version");
              }
            });

    assertThat(get(start(ref -> new Verdict.Unknown("lost"))))
        .isEqualTo(new Verdict.Unknown("lost"));
    assertThat(hasLogged).isTrue();
    assertNothingLeaked();
  }

  private static Verdict returnNull(BranchRef ref) {
    return null;
  }

  @Test
  void a_call_that_times_out_is_interrupted_and_yields_one_verdict() throws Exception {
    CountDownLatch callStarted = new CountDownLatch(1);
    CompletableFuture<Verdict> result =
        start(ref -> {
          callStarted.countDown();
          await(new CountDownLatch(1));
          return Relay.ok();
        });
    await(callStarted);
    timers.advance(TIMEOUT.minusNanos(1));
    assertThat(result).isNotDone();
    timers.advance(Duration.ofNanos(1));
    assertThat(get(result)).isInstanceOf(Verdict.Unknown.class);
    timers.advance(GRACE);
    assertNothingLeaked();
    assertThat(verdictCount).hasValue(1);
  }

  @Test
  void a_definite_verdict_after_the_interrupt_is_accepted() throws Exception {
    CountDownLatch callStarted = new CountDownLatch(1);
    CompletableFuture<Verdict> result =
        start(ref -> {
          callStarted.countDown();
          try {
            new CountDownLatch(1).await();
          } catch (InterruptedException expected) {
            Thread.currentThread().interrupt();
          }
          return new Verdict.Ok(new byte[] {7});
        });
    await(callStarted);
    timers.advance(TIMEOUT);
    assertThat(get(result)).isInstanceOf(Verdict.Ok.class);
    assertNothingLeaked();
  }

  @Test
  void a_call_that_ignores_its_interrupt_is_unknown_after_the_grace_period() throws Exception {
    CountDownLatch callStarted = new CountDownLatch(1);
    CountDownLatch go = new CountDownLatch(1);
    CountDownLatch ended = new CountDownLatch(1);
    CompletableFuture<Verdict> result =
        start(ref -> {
          callStarted.countDown();
          boolean released = false;
          while (!released) {
            try {
              go.await();
              released = true;
            } catch (InterruptedException ignored) {
              released = false;
            }
          }
          ended.countDown();
          return Relay.ok();
        });
    await(callStarted);
    timers.advance(TIMEOUT);
    assertThat(result).isNotDone();
    timers.advance(GRACE);
    assertThat(get(result)).isEqualTo(new Verdict.Unknown("no answer within PT3S"));
    go.countDown();
    await(ended);
    assertNothingLeaked();
    assertThat(verdictCount).hasValue(1);
  }

  @Test
  void stopping_interrupts_calls_in_flight_and_rejects_new_ones() throws Exception {
    CountDownLatch callStarted = new CountDownLatch(1);
    CompletableFuture<Verdict> result =
        start(ref -> {
          callStarted.countDown();
          await(new CountDownLatch(1));
          return Relay.ok();
        });
    await(callStarted);
    runner.stop();
    assertThat(get(result)).isEqualTo(new Verdict.Unknown("the coordinator stopped"));
    AtomicBoolean called = new AtomicBoolean();
    CompletableFuture<Verdict> never =
        start(ref -> {
          called.set(true);
          return Relay.ok();
        });
    timers.close();
    runner.awaitNone(Duration.ofSeconds(Rig.TIMEOUT_SECONDS));
    assertThat(never).isNotDone();
    assertThat(called).isFalse();
  }
}
