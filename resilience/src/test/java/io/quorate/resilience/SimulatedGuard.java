package io.quorate.resilience;

import io.grpc.Deadline;
import io.quorate.testkit.sim.SimWorld;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A policy or a server limit in virtual time. */
interface SimulatedGuard {

  /**
   * Makes a call.
   *
   * @param deadline that of the caller; null for none
   * @return fails with {@link CallRefusedException} if the call is rejected
   */
  CompletableFuture<String> call(
      Supplier<CompletableFuture<String>> service,
      Importance importance,
      @Nullable Duration deadline);

  static PolicyRuntime runtime(SimWorld world, String config) {
    Environment environment =
        new Environment(
            "stock",
            world.ticker(),
            world.timers(),
            CallWatch.ordered(world.ticker(), world.timers()),
            Runnable::run,
            world.random()::nextLong);
    return new PolicyRuntime(environment, PolicyConfig.parse(config), null, null);
  }

  static SimulatedGuard policy(SimWorld world, String config) {
    return policy(world, runtime(world, config));
  }

  static SimulatedGuard policy(SimWorld world, PolicyRuntime runtime) {
    Deadline.Ticker ticker =
        new Deadline.Ticker() {
          @Override
          public long nanoTime() {
            return world.nanos();
          }
        };
    return (service, importance, deadline) ->
        runtime.callAsync(
            service,
            CallTraits.DEFAULT.asIdempotent(),
            importance,
            deadline == null
                ? null
                : Deadline.after(deadline.toNanos(), TimeUnit.NANOSECONDS, ticker));
  }

  /**
   * Returns a server limit with the documented bounds. Calls without a deadline time out after 10
   * s.
   */
  static SimulatedGuard serverLimit(SimWorld world) {
    ServerAdmission admission = new ServerAdmission(4, 1_000, StateListener.NONE, world.nanos());
    return (service, importance, deadline) -> {
      long begun = world.nanos();
      int permit = admission.gate().tryEnter(importance, begun);
      if (permit == ConcurrencyGate.REFUSED) {
        return CompletableFuture.failedFuture(
            new CallRefusedException("stock", CallRefusedException.Reason.TOO_MANY_CALLS));
      }
      Duration timeout = deadline == null ? Duration.ofSeconds(10) : deadline;
      CompletableFuture<String> response = service.get();
      world.after(timeout, () -> response.cancel(true));
      return response.whenComplete((value, failure) -> {
        long now = world.nanos();
        if (failure == null) {
          admission.responded(permit, now, now - begun, timeout.toNanos());
        } else {
          admission.timedOut(permit, now, now - begun);
        }
      });
    };
  }
}
