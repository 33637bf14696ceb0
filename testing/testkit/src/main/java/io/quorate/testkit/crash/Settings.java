package io.quorate.testkit.crash;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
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
    static final Work STUBS = new Work(false, true, () -> {}, () -> {});
  }

  Settings inputs(List<byte[]> changed) {
    return with(copy -> copy.inputs = changed);
  }

  Settings twoPhase(boolean changed) {
    return with(copy -> copy.twoPhase = changed);
  }

  Settings faults(Set<Fault> changed) {
    return with(copy -> copy.faults = Set.copyOf(changed));
  }

  Settings limits(Budget.Limits changed) {
    return with(copy -> copy.limits = changed);
  }

  Settings runsMax(int changed) {
    return with(copy -> copy.runsMax = changed);
  }

  Settings work(Work changed) {
    return with(copy -> copy.work = changed);
  }

  Settings participants(Supplier<? extends ParticipantRule> changed) {
    return with(copy -> copy.participants = changed);
  }

  Settings logs(Function<InstantSource, LogHandle> changed) {
    return with(copy -> copy.logs = changed);
  }

  Settings detectingCrashLoops() {
    return with(copy -> copy.detectsCrashLoops = true);
  }

  Settings inquiring(boolean changed) {
    return with(copy -> copy.inquiring = changed);
  }

  Settings values(Map<String, byte[]> changed) {
    return with(copy -> copy.values = changed);
  }

  private Settings with(Consumer<Copy> change) {
    Copy copy = new Copy();
    change.accept(copy);
    return new Settings(
        copy.inputs,
        copy.twoPhase,
        copy.faults,
        copy.limits,
        copy.runsMax,
        copy.work,
        copy.participants,
        copy.inquiring,
        copy.logs,
        copy.detectsCrashLoops,
        copy.values);
  }

  /** A mutable copy of the components. */
  private final class Copy {
    List<byte[]> inputs = inputs();
    boolean twoPhase = twoPhase();
    Set<Fault> faults = faults();
    Budget.Limits limits = limits();
    int runsMax = runsMax();
    Work work = work();
    Supplier<? extends ParticipantRule> participants = participants();
    boolean inquiring = inquiring();
    Function<InstantSource, LogHandle> logs = logs();
    boolean detectsCrashLoops = detectsCrashLoops();
    Map<String, byte[]> values = values();
  }
}
