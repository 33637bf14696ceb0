package io.quorate.raftsim;

import java.util.Optional;
import java.util.SortedMap;

/**
 * The result of a simulation.
 *
 * @param seed the seed of the run
 * @param violation the violated invariant, if there is one
 * @param traceHash a hash of all events; equal for identical runs
 * @param events the number of events
 * @param steps the number of tasks that the nodes' consensus threads ran
 * @param messages messages sent
 * @param elections elections won
 * @param crashes crashes of nodes
 * @param committed entries committed
 * @param changes configurations that leaders appended
 * @param installs snapshots received from another node
 * @param doubts restarts at which entries were missing from the log
 * @param faults how often operators changed members or made mistakes with disks, by kind
 * @param operations successful operations of clients
 * @param simulatedNanos the length of the run in virtual time
 */
public record SimulationReport(
    long seed,
    Optional<Violation> violation,
    long traceHash,
    long events,
    long steps,
    long messages,
    long elections,
    long crashes,
    long committed,
    long changes,
    long installs,
    long doubts,
    SortedMap<String, Long> faults,
    long operations,
    long simulatedNanos) {

  /**
   * Returns this report if there was no violation.
   *
   * @throws AssertionError if there was one; its message has the seed and the invariant
   */
  public SimulationReport requireSound() {
    if (violation.isPresent()) {
      throw new AssertionError(violation.get().toString());
    }
    return this;
  }
}
