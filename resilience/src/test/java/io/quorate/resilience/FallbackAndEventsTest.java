package io.quorate.resilience;

import static io.quorate.resilience.PolicyEvent.Type.BREAKER_CLOSED;
import static io.quorate.resilience.PolicyEvent.Type.BREAKER_HALF_OPENED;
import static io.quorate.resilience.PolicyEvent.Type.BREAKER_OPENED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.testkit.sim.SimWorld;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Fallbacks, and the events of a policy; in virtual time. */
class FallbackAndEventsTest {
  private final SimWorld world = new SimWorld(1);
  private final Policy policy =
      new Policy(SimulatedGuard.runtime(world, "window=10, windowMin=10, probes=1, attempts=1"));

  private static Callable<String> throwing(Exception failure) {
    return () -> {
      throw failure;
    };
  }

  private String call(Callable<String> task) throws Exception {
    return policy.callOrElse(task, reason -> reason.getClass().getSimpleName());
  }

  private void openBreaker() throws Exception {
    for (int i = 0; i < 10; i++) {
      assertThat(call(throwing(new IOException()))).isEqualTo("IOException");
    }
  }

  @Test
  void the_fallback_replaces_failures_and_rejections() throws Exception {
    openBreaker();

    assertThat(call(() -> "done")).isEqualTo("CallRefusedException");
  }

  @Test
  void successes_caller_errors_and_interrupts_bypass_the_fallback() throws Exception {
    assertThat(call(() -> "done")).isEqualTo("done");
    for (Exception failure : List.of(new NoSuchElementException(), new InterruptedException())) {
      assertThatThrownBy(() -> call(throwing(failure))).isSameAs(failure);
    }
  }

  @Test
  void the_fallback_receives_a_failed_result() throws Exception {
    String result =
        policy
            .classify(any -> Classification.overload())
            .callOrElse(() -> "busy", e -> "instead of " + ((FailedResultException) e).result());

    assertThat(result).isEqualTo("instead of busy");
  }

  @Test
  void an_asynchronous_call_falls_back_on_a_timeout_and_can_be_cancelled() {
    CompletableFuture<String> late = policy.callAsyncOrElse(CompletableFuture::new, e -> "cached");
    world.advance(Duration.ofSeconds(11));
    assertThat(late).isCompletedWithValue("cached");

    CompletableFuture<String> attempt = new CompletableFuture<>();
    policy.callAsyncOrElse(() -> attempt, e -> "cached").cancel(true);
    assertThat(attempt).isCancelled();
  }

  @Test
  void a_change_is_logged_with_its_reason() throws Exception {
    Logger logger = (Logger) LoggerFactory.getLogger(Policy.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    logger.setLevel(Level.WARN);
    try {
      openBreaker();
    } finally {
      logger.setLevel(null);
      logger.detachAppender(log);
    }

    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .anyMatch(line -> line.startsWith("resilience.breaker.opened name=stock reason=100 % of"));
  }

  @Test
  void listeners_see_each_change_of_the_breaker_until_they_unsubscribe() throws Exception {
    List<PolicyEvent> events = new ArrayList<>();
    policy.onEvent(event -> {
      throw new IllegalStateException("a broken listener");
    });
    Runnable unsubscribe = policy.onEvent(events::add);

    openBreaker();
    world.advance(Duration.ofSeconds(1));
    call(throwing(new IOException()));
    world.advance(Duration.ofSeconds(2));
    call(() -> "done");
    unsubscribe.run();
    openBreaker();

    assertThat(events)
        .extracting(PolicyEvent::type)
        .containsExactly(
            BREAKER_OPENED,
            BREAKER_HALF_OPENED,
            BREAKER_OPENED,
            BREAKER_HALF_OPENED,
            BREAKER_CLOSED);
    assertThat(events.getFirst().policy()).isEqualTo("stock");
    assertThat(events.getFirst().detail()).startsWith("100 % of the last 10 calls failed");
  }
}
