package io.quorate.raftsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raftsim.internal.register.RegisterWorkload;
import io.quorate.testkit.linearizability.History;
import io.quorate.testkit.linearizability.Operation;
import io.quorate.testkit.linearizability.Operation.Outcome;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that the clients' history is recorded and checked for linearizability. */
final class HistoryTest {

  @Test
  void a_run_records_the_history_of_its_operations() {
    RaftSimulation run = RaftSimulation.ofRegisters().seed(7);
    SimulationReport report = run.run().requireSound();
    History history = run.workload().history();

    assertThat(history.count(Outcome.OK)).isEqualTo(report.operations());
    assertThat(history.count(Outcome.UNKNOWN)).isPositive();
    assertThat(history.count(Outcome.FAILED)).isPositive();
  }

  @Test
  void a_history_that_is_not_linearizable_is_a_violation() {
    Operation write = operation("put", 5L, null, 1, 2);
    Operation stale = operation("get", null, null, 3, 4);
    RegisterWorkload registers = new RegisterWorkload();
    Workload forgetful =
        new Workload() {
          @Override
          public void next(SimClient client) {
            registers.next(client);
          }

          @Override
          public History history() {
            return History.of(write, stale);
          }
        };

    SimulationReport report =
        RaftSimulation.of(registers::machine).workload(forgetful).seed(7).run();

    assertThat(report.violation()).map(Violation::invariant).contains("linearizable");
  }

  private static Operation operation(
      String op, @Nullable Long argument, @Nullable Object result, long start, long end) {
    return new Operation(1, "r0", op, argument, null, result, Outcome.OK, start, end);
  }
}
