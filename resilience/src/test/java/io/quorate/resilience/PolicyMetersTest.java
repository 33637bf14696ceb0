package io.quorate.resilience;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.ConnectException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PolicyMetersTest {
  @Test
  void a_registry_that_throws_does_not_change_the_result_of_a_call() throws Exception {
    Policy policy = Policy.of("stock", PolicyConfig.parse("timeout=5min, attempts=2")).idempotent();
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    PolicyMeters.report(policy, registry);
    AtomicInteger rejected = new AtomicInteger();
    registry
        .config()
        .meterFilter(
            new MeterFilter() {
              @Override
              public Meter.Id map(Meter.Id id) {
                rejected.incrementAndGet();
                throw new IllegalArgumentException("no more meters");
              }
            });

    AtomicInteger attempts = new AtomicInteger();
    int result =
        policy.call(() -> {
          if (attempts.incrementAndGet() == 1) {
            throw new ConnectException("refused");
          }
          return attempts.get();
        });

    assertThat(result).isEqualTo(2);
    assertThat(rejected).as("two attempts and a retry").hasValue(3);
  }
}
