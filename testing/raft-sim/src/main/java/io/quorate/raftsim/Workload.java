package io.quorate.raftsim;

import io.quorate.testkit.linearizability.History;
import java.util.function.Consumer;

/**
 * The operations of the clients. One object serves all clients of a run, on one thread, so it can
 * keep the expected state in fields and compare results with it.
 */
public interface Workload {

  /**
   * The run begins.
   *
   * @param broken receives the description of a wrong result; the run fails with it
   */
  default void begin(Consumer<String> broken) {}

  /**
   * Starts the next operation of a client, by {@link SimClient#propose} or {@link SimClient#read}.
   * Called again, after a pause, when that has ended.
   */
  void next(SimClient client);

  /**
   * The history of the clients' operations, if they use registers of {@link
   * io.quorate.testkit.linearizability.Register}. Its linearizability is checked at the end of the
   * run. Empty by default.
   */
  default History history() {
    return History.of();
  }
}
