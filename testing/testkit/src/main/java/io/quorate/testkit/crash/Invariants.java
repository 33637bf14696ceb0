package io.quorate.testkit.crash;

import java.util.List;

/** The invariants that every run is checked against, with their ids. */
public final class Invariants {

  /**
   * The description of an invariant.
   *
   * @param id the stable identifier used by {@link Verifies} and {@link CrashViolation#invariant}
   * @param text the condition that must hold
   * @param source the invariant's source in the literature
   */
  public record Statement(String id, String text, String source) {
    @Override
    public String toString() {
      return id + ": " + text;
    }
  }

  static final Statement ATOMICITY =
      new Statement(
          "INV-tx-A",
          "no transaction has one branch confirmed and another cancelled, and no participants have"
              + " conflicting outcomes",
          "atomic commitment: Gray, Lamport, Consensus on Transaction Commit, 2006, §2");

  static final Statement CONSERVATION =
      new Statement(
          "INV-tx-B",
          "only what was done is undone or confirmed, and nothing is done after it was undone",
          "conservation: what is available, reserved and spent adds up at every moment");

  static final Statement AT_MOST_ONCE =
      new Statement(
          "INV-tx-C",
          "the business effect of a phase of a branch happens at most once",
          "Helland, Life beyond Distributed Transactions, 2007: messages come at least once");

  static final Statement STABLE_DECISION =
      new Statement(
          "INV-tx-D",
          "a durable decision never changes",
          "stability: Gray, Lamport 2006, §2; Mohan, Lindsay, Obermarck 1986");

  static final Statement CONSISTENT_OUTCOME =
      new Statement(
          "INV-tx-E",
          "the outcome that a caller got agrees with the log and the participants",
          "io.quorate.core.tx.Outcome");

  static final Statement LIVENESS =
      new Statement(
          "INV-tx-F",
          "once faults are over, every transaction ends or waits for an operator, in bounded time",
          "non-triviality: Gray, Lamport 2006, §2");

  static final Statement NO_LEAKS =
      new Statement(
          "INV-tx-G",
          "an ended transaction, or one that never began, leaves no reservation, lock or effect",
          "presumed abort: Mohan, Lindsay, Obermarck 1986");

  static final Statement SAGA_ORDER =
      new Statement(
          "INV-tx-H",
          "all steps stay in effect or none; a step runs after its prerequisites and is undone"
              + " before them; nothing is undone past the point of no return",
          "Garcia-Molina, Salem, Sagas, 1987, §2");

  static final Statement FENCING =
      new Statement(
          "INV-tx-I",
          "the log and every participant refuse an epoch once they know a newer one",
          "fencing by sequencers: Burrows, The Chubby lock service, 2006, §2.4");

  static final Statement CHECK =
      new Statement("CHECK", "the test's own check passes at the end of every run", "the test");

  private static final List<Statement> ALL =
      List.of(
          ATOMICITY,
          CONSERVATION,
          AT_MOST_ONCE,
          STABLE_DECISION,
          CONSISTENT_OUTCOME,
          LIVENESS,
          NO_LEAKS,
          SAGA_ORDER,
          FENCING);

  private Invariants() {}

  /** Returns all invariants, ordered by ID. */
  public static List<Statement> all() {
    return ALL;
  }

  /**
   * Creates the checkers for one run. {@link AtMostOnce} precedes {@link Conservation}, so that a
   * duplicate effect that violates both is reported as a duplicate.
   */
  static List<Invariant> forOneRun() {
    return List.of(
        new Fencing(),
        new AtMostOnce(),
        new Conservation(),
        new StableDecision(),
        new SagaOrder(),
        new Atomicity(),
        new NoLeaks(),
        new OutcomeMatchesLog(),
        new Liveness());
  }
}
