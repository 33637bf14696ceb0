package io.quorate.labs;

import io.quorate.playground.overload.RetryRule;
import io.quorate.raft.StateMachine;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * A wrong program and its checker.
 *
 * @param program the name of its class
 * @param type the interface through which it is checked
 * @param seeds the number of random runs
 * @param checker takes a source of fresh instances and the number of seeds, and returns what they
 *     have survived; throws {@link Trace.Failure}
 */
record Lab<T>(
    String name,
    String program,
    Class<T> type,
    int seeds,
    BiFunction<Supplier<T>, Integer, String> checker) {
  static final List<Lab<?>> ALL =
      List.of(
          new Lab<>("core", "Payments", CoreLab.Program.class, 2_000, CoreLab::check),
          new Lab<>("saga", "Warehouse", SagaLab.Program.class, 2_000, SagaLab::check),
          new Lab<>("tcc", "Airline", TccLab.Program.class, 2_000, TccLab::check),
          new Lab<>("raft", "TicketOffice", StateMachine.class, 12, RaftLab::check),
          new Lab<>(
              "registry",
              "PriceJob",
              RegistryLab.Program.class,
              1,
              (programs, seeds) -> RegistryLab.check(programs)),
          new Lab<>("resilience", "Retries", RetryRule.class, 3, ResilienceLab::check));

  Lab<T> withSeeds(int count) {
    return new Lab<>(name, program, type, count, checker);
  }

  Path original(Path root) {
    return root.resolve("docs/labs/src/main/java/io/quorate/labs/programs/" + program + ".java");
  }

  String check(Supplier<?> instances) {
    return checker.apply(() -> type.cast(instances.get()), seeds);
  }
}
