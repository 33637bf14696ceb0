package io.quorate.benchmarks.kit;

import java.io.IOException;
import java.util.List;

/**
 * A system under measurement, which runs in its own process.
 *
 * <p>A subject has a public constructor that takes a {@link SubjectContext} and starts the system.
 * The harness then calls {@link #run} from many threads, and finally {@link #close}. Startup and
 * shutdown are not measured. An exception from {@code run} aborts the measurement, so a failure
 * never counts as completed work.
 */
public interface Subject extends AutoCloseable {

  /**
   * Runs one unit of work, and returns once it meets the subject's durability guarantee. Called
   * concurrently by platform or virtual threads.
   *
   * @param n the unit's sequence number, which starts at 0 and is never reused
   */
  void run(long n) throws Exception;

  /**
   * Works like {@link #run}, and returns the nanoseconds that do not count towards the unit's
   * latency, such as the time for which it has waited for another party.
   */
  default long runWithWaits(long n) throws Exception {
    run(n);
    return 0;
  }

  /** Called before the measured part of a turn. Not measured. */
  default void beforeTurn() throws Exception {}

  /** Called after the measured part of a turn, with its number of units. Not measured. */
  default void afterTurn(Load load, long units) throws Exception {}

  /**
   * Checks the stored effects after the last {@code run}, and throws if they are wrong, which
   * discards the subject's results. Not measured.
   *
   * @param units how many units have run
   */
  default void verify(long units) throws Exception {}

  /** Returns the figures that the subject has measured itself. Called after {@link #verify}. */
  default List<Reading> readings() {
    return List.of();
  }

  /** Stops the system. Called once, after the last {@code run} has returned. */
  @Override
  void close() throws IOException;
}
