package io.quorate.resilience;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** No task of a policy runs with the inheritable thread-locals of another caller. */
@Timeout(300)
class InheritedValuesTest {
  private static final ThreadLocal<String> TENANT = new InheritableThreadLocal<>();

  private final Policy policy =
      Policy.of("invoices", PolicyConfig.parse("timeout=200s, limitMin=1, limitMax=1"))
          .waitForPermit(Duration.ofSeconds(100));

  @AfterEach
  void forgetTenant() {
    TENANT.remove();
  }

  private static CompletableFuture<String> tenant() {
    return CompletableFuture.completedFuture(String.valueOf(TENANT.get()));
  }

  @Test
  void a_call_that_waited_inherits_nothing_from_the_call_that_released_its_permit() {
    var first = new CompletableFuture<String>();
    var holding = policy.callAsync(() -> first);
    var waiting = policy.callAsync(InheritedValuesTest::tenant);

    TENANT.set("acme");
    first.complete("done");

    assertThat(holding.join()).isEqualTo("done");
    assertThat(waiting.join()).isEqualTo("null");
  }

  @Test
  void a_first_attempt_that_does_not_wait_sees_its_own_caller() {
    TENANT.set("acme");

    assertThat(policy.callAsync(InheritedValuesTest::tenant).join()).isEqualTo("acme");
  }
}
