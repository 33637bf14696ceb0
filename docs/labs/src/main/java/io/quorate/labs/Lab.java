package io.quorate.labs;

import io.quorate.playground.overload.RetryRule;
import io.quorate.raft.StateMachine;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A wrong program and its checker.
 *
 * @param program the name of its class
 * @param type the interface through which it is checked
 * @param checker takes a source of fresh instances, and returns what they have survived; throws
 *     {@link Trace.Failure}
 */
record Lab<T>(String name, String program, Class<T> type, Function<Supplier<T>, String> checker) {
  static final List<Lab<?>> ALL =
      List.of(
          new Lab<>("core", "Payments", CoreLab.Program.class, CoreLab::check),
          new Lab<>("saga", "Warehouse", SagaLab.Program.class, SagaLab::check),
          new Lab<>("tcc", "Airline", TccLab.Program.class, TccLab::check),
          new Lab<>("raft", "TicketOffice", StateMachine.class, RaftLab::check),
          new Lab<>("registry", "PriceJob", RegistryLab.Program.class, RegistryLab::check),
          new Lab<>("resilience", "Retries", RetryRule.class, ResilienceLab::check));

  Path original(Path root) {
    return root.resolve("docs/labs/src/main/java/io/quorate/labs/programs/" + program + ".java");
  }

  String check(Supplier<?> instances) {
    return checker.apply(() -> type.cast(instances.get()));
  }
}
