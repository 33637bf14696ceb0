package io.quorate.testkit.crash;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The configuration of an exploration.
 *
 * @param inputs the input of each concurrent transaction
 * @param twoPhase whether TRY only reserves
 * @param faults the faults that may be injected
 * @param limits the fault budget of each run
 * @param runsMax the maximum number of runs
 * @param work the code that participants run
 * @param participants creates the participants of one run
 * @param inquiring whether participants query the outcome of their remaining reservations at the
 *     end of a run
 * @param logs creates the log of one run, given its wall clock
 * @param detectsCrashLoops whether the protocol records the calls of a transaction that has
 *     outlived two coordinators. Off by default, because the additional appends renumber the choice
 *     points of stored scripts
 * @param values the values of signals and successful replies, by branch
 */
record Settings(
    List<byte[]> inputs,
    boolean twoPhase,
    Set<Fault> faults,
    Budget.Limits limits,
    int runsMax,
    Work work,
    Supplier<? extends ParticipantRule> participants,
    boolean inquiring,
    Function<InstantSource, LogHandle> logs,
    boolean detectsCrashLoops,
    Map<String, byte[]> values) {

  /** The polling delay that a participant requests while a call is in progress. */
  static final Duration POLL = Duration.ofMillis(20);

  /**
   * The business logic of the participants.
   *
   * @param performing whether the protocol's own step code runs, instead of a stub
   * @param guarded whether a barrier deduplicates calls before they reach the code
   * @param reset runs before each run
   * @param check runs at the end of each run
   */
  record Work(boolean performing, boolean guarded, Runnable reset, Runnable check) {
    static final Work COUNTED = new Work(false, true, () -> {}, () -> {});
  }

  Settings inputs(List<byte[]> changed) {
    return new Settings(
        changed,
        twoPhase,
        faults,
        limits,
        runsMax,
        work,
        participants,
        inquiring,
        logs,
        detectsCrashLoops,
        values);
  }

  Settings twoPhase(boolean changed) {
    return new Settings(
        inputs,
        changed,
        faults,
        limits,
        runsMax,
        work,
        participants,
        inquiring,
        logs,
        detectsCrashLoops,
        values);
  }

  Settings faults(Set<Fault> changed) {
    return new Settings(
        inputs,
        twoPhase,
        Set.copyOf(changed),
        limits,
        runsMax,
        work,
        participants,
        inquiring,
        logs,
        detectsCrashLoops,
        values);
  }

  Settings limits(Budget.Limits changed) {
    return new Settings(
        inputs,
        twoPhase,
        faults,
        changed,
        runsMax,
        work,
        participants,
        inquiring,
        logs,
        detectsCrashLoops,
        values);
  }

  Settings runsMax(int changed) {
    return new Settings(
        inputs,
        twoPhase,
        faults,
        limits,
        changed,
        work,
        participants,
        inquiring,
        logs,
        detectsCrashLoops,
        values);
  }

  Settings work(Work changed) {
    return new Settings(
        inputs,
        twoPhase,
        faults,
        limits,
        runsMax,
        changed,
        participants,
        inquiring,
        logs,
        detectsCrashLoops,
        values);
  }

  Settings participants(Supplier<? extends ParticipantRule> changed) {
    return new Settings(
        inputs,
        twoPhase,
        faults,
        limits,
        runsMax,
        work,
        changed,
        inquiring,
        logs,
        detectsCrashLoops,
        values);
  }

  Settings logs(Function<InstantSource, LogHandle> changed) {
    return new Settings(
        inputs,
        twoPhase,
        faults,
        limits,
        runsMax,
        work,
        participants,
        inquiring,
        changed,
        detectsCrashLoops,
        values);
  }

  Settings detectingCrashLoops() {
    return new Settings(
        inputs,
        twoPhase,
        faults,
        limits,
        runsMax,
        work,
        participants,
        inquiring,
        logs,
        true,
        values);
  }

  Settings inquiring(boolean changed) {
    return new Settings(
        inputs,
        twoPhase,
        faults,
        limits,
        runsMax,
        work,
        participants,
        changed,
        logs,
        detectsCrashLoops,
        values);
  }

  Settings values(Map<String, byte[]> changed) {
    return new Settings(
        inputs,
        twoPhase,
        faults,
        limits,
        runsMax,
        work,
        participants,
        inquiring,
        logs,
        detectsCrashLoops,
        changed);
  }
}
