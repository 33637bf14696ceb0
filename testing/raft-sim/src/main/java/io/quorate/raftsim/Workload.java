package io.quorate.raftsim;

import io.quorate.testkit.linearizability.History;
import java.util.function.Consumer;

/**
 * Generates the clients' operations. One instance serves all clients of a run on a single thread,
 * so it can keep the expected state in fields and compare results against it.
 */
public interface Workload {

  /**
   * Called once at the start of the run.
   *
   * @param onViolation accepts the description of an incorrect result, and fails the run with a
   *     {@code workload} violation
   */
  default void begin(Consumer<String> onViolation) {}

  /**
   * Starts a client's next operation with {@link SimClient#propose} or {@link SimClient#read}. When
   * that operation has completed, this method is called again after a delay.
   */
  void next(SimClient client);

  /**
   * Returns the clients' history, if they operate on registers as modelled by {@link
   * io.quorate.testkit.linearizability.Register}. It is checked for linearizability at the end of
   * the run. The default is an empty history.
   */
  default History history() {
    return History.of();
  }
}
