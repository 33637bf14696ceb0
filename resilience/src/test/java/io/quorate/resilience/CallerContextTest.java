package io.quorate.resilience;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.opentelemetry.context.ContextKey;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.MDC;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Attempts on other threads see the context of their caller. */
@Timeout(300)
@Tag("repeat")
class CallerContextTest {
  private static final Context.Key<String> TENANT = Context.key("tenant");
  private static final ContextKey<String> TRACE = ContextKey.named("trace");
  private static final String EXPECTED = "acme 4711 ann";

  private final List<String> seen = new CopyOnWriteArrayList<>();

  private static Policy policy(String config) {
    return Policy.of("stock", PolicyConfig.parse("timeout=1h, " + config)).idempotent();
  }

  private static String current() {
    String trace = io.opentelemetry.context.Context.current().get(TRACE);
    return TENANT.get() + " " + trace + " " + MDC.get("user");
  }

  private static <T> T inContext(Callable<T> task) throws Exception {
    MDC.put("user", "ann");
    try {
      return Context.current()
          .withValue(TENANT, "acme")
          .call(io.opentelemetry.context.Context.current().with(TRACE, "4711").wrap(task));
    } finally {
      MDC.clear();
    }
  }

  @Test
  void hedged_attempts_run_in_the_callers_context() throws Exception {
    Policy policy = policy("hedges=1");
    policy.call(() -> "sets the usual latency");
    CountDownLatch both = new CountDownLatch(2);

    inContext(() ->
        policy.call(() -> {
          seen.add(current());
          both.countDown();
          both.await();
          return "done";
        }));

    assertThat(seen).containsExactly(EXPECTED, EXPECTED);
  }

  @Test
  void asynchronous_retries_and_the_fallback_run_in_the_callers_context() throws Exception {
    CompletableFuture<String> result =
        inContext(() ->
            policy("backoff=1ms")
                .callAsyncOrElse(
                    () -> {
                      seen.add(current());
                      return CompletableFuture.failedFuture(new IOException());
                    },
                    reason -> current()));

    assertThat(result.get()).isEqualTo(EXPECTED);
    assertThat(seen).containsExactly(EXPECTED, EXPECTED, EXPECTED);
  }

  @Test
  void the_thread_gets_its_own_context_back() throws Exception {
    inContext(CallerContext::capture).run(() -> seen.add(current()));

    assertThat(seen).containsExactly(EXPECTED);
    assertThat(current()).isEqualTo("null null null");
  }

  @Test
  void a_call_inside_a_spring_transaction_stays_on_its_thread() throws Exception {
    Policy policy = policy("hedges=1");
    assertThat(policy.call(Thread::currentThread)).isNotSameAs(Thread.currentThread());

    TransactionSynchronizationManager.setActualTransactionActive(true);
    try {
      assertThat(policy.call(Thread::currentThread)).isSameAs(Thread.currentThread());
    } finally {
      TransactionSynchronizationManager.clear();
    }
  }
}
