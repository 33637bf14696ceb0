package io.quorate.labs;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Phase;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.testkit.crash.CrashPoints;
import java.time.Duration;
import java.util.function.Supplier;

/** Checks a saga's step against every order in which its action and compensation can arrive. */
public final class SagaLab {
  /** The stock service, which starts with ten sofas. */
  public interface Program {
    /** The action. */
    void reserve(String order, int sofas);

    /** The compensation. */
    void release(String order, int sofas);

    /** Returns the sofas that no order holds. */
    int free();
  }

  /** Lets two faults exhaust the action, so that its compensation can come first. */
  private static final Retry TWO_ATTEMPTS =
      new Retry(Duration.ofSeconds(1), Duration.ofSeconds(1), 2, 0);

  private final Program program;
  private final Reservations stock;

  private SagaLab(Program program, Trace trace) {
    this.program = program;
    stock = new Reservations(trace, () -> program.free() + " free", (free, held) -> free + " free");
  }

  static String check(Supplier<Program> programs, int seeds) {
    var runs = new Exploration<>(trace -> new SagaLab(programs.get(), trace));
    var steps = Step.on(String.class);
    var saga =
        SagaDefinition.named("order", 1, String.class)
            .then(
                steps
                    .compensatable(
                        "warehouse",
                        (call, order) -> runs.state().warehouse(Phase.TRY, order),
                        (call, order) -> runs.state().warehouse(Phase.CANCEL, order))
                    .retry(TWO_ATTEMPTS))
            .then(steps.pivot("payments", (call, order) -> runs.state().stock.other(order)))
            .build();
    String passed =
        runs.run(
            seeds,
            CrashPoints.of(saga.protocol(), saga.input().encode("order-1")),
            saga.input().encode(Reservations.ACCEPTED));
    Reservations.alternate(trace -> new SagaLab(programs.get(), trace)::warehouse);
    return passed;
  }

  private void warehouse(Phase phase, String order) {
    if (phase == Phase.TRY) {
      stock.call(phase, "reserve", order, program::reserve);
    } else {
      stock.call(phase, "release", order, program::release);
    }
  }
}
