import io.grpc.ManagedChannelBuilder;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.opentelemetry.api.OpenTelemetry;
import io.quorate.resilience.Policy;
import io.quorate.resilience.PolicyConfig;
import io.quorate.resilience.PolicyMeters;
import java.net.ConnectException;
import java.util.concurrent.atomic.AtomicInteger;

/** Calls under a policy, with a retry and with metrics. */
final class UsePolicy {
  private UsePolicy() {}

  static void run(Echo echo) throws Exception {
    call(echo.builder());
  }

  static void call(ManagedChannelBuilder<?> channel) throws Exception {
    Policy policy = Policy.of("echo", PolicyConfig.parse("timeout=2min, attempts=2")).idempotent();
    policy.report(OpenTelemetry.noop());
    MeterRegistry meters = new SimpleMeterRegistry();
    PolicyMeters.report(policy, meters);

    Echo.callAndClose(policy.channel(channel));
    AtomicInteger attempts = new AtomicInteger();
    policy.call(() -> {
      if (attempts.incrementAndGet() == 1) {
        throw new ConnectException("refused");
      }
      return "done";
    });

    long timed =
        meters.get("quorate.resilience.attempt.duration").timers().stream()
            .mapToLong(Timer::count)
            .sum();
    double retries = meters.get("quorate.resilience.retries").counter().count();
    Application.expect(timed == 3 && retries == 1, timed + " attempts, " + retries + " retries");
  }
}
