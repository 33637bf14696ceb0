package io.quorate.core.tx;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/**
 * The result of a transaction, as its caller gets it. It always agrees with the log: what is not
 * durably decided is {@link Pending}.
 *
 * @param <R> what a finished transaction returns
 */
public sealed interface Outcome<R> {

  /** The transaction this is about. */
  TxId id();

  /**
   * The verdict of a transaction that is itself a branch of another one, a step of a saga for
   * example. To ask again, run it again under the same id.
   *
   * @param encode the value of one that is done, in the bytes the other one keeps
   */
  default Verdict toVerdict(Function<? super R, byte[]> encode) {
    return switch (this) {
      case Done<R> done -> new Verdict.Ok(encode.apply(done.value()));
      case Undone<R> undone -> new Verdict.No(undone.why());
      case Pending<R> pending -> new Verdict.Ongoing(Duration.ofSeconds(1));
      case Parked<R> parked ->
          new Verdict.Unknown(
              "transaction %s waits for an operator: %s: %s"
                  .formatted(parked.id(), parked.branch(), parked.why()));
      case Hazard<R> hazard -> new Verdict.Conflict(String.join("; ", hazard.facts()));
    };
  }

  /** Every effect is in place. Final. */
  record Done<R>(TxId id, R value) implements Outcome<R> {
    public Done {
      requireNonNull(id, "id");
    }
  }

  /**
   * No effect remains. Final.
   *
   * @param why the first cause
   */
  record Undone<R>(TxId id, String why) implements Outcome<R> {
    public Undone {
      requireNonNull(id, "id");
      requireNonNull(why, "why");
    }
  }

  /**
   * Not finished. The coordinator, this one or the next, continues it automatically.
   *
   * @param direction which way it will end, as far as that is durably decided
   * @param waitingFor the branches it waits for, or the definition that is missing here; empty
   *     where this process does not know
   */
  record Pending<R>(TxId id, Direction direction, List<String> waitingFor) implements Outcome<R> {
    public Pending {
      requireNonNull(id, "id");
      requireNonNull(direction, "direction");
      waitingFor = List.copyOf(waitingFor);
    }
  }

  /**
   * Not finished, and an operator has to decide: the attempts allowed for a branch are used up.
   *
   * @param branch the branch that is stuck
   * @param why the error of the last attempt
   * @param attempts how many were made
   */
  record Parked<R>(TxId id, String branch, String why, int attempts) implements Outcome<R> {
    public Parked {
      requireNonNull(id, "id");
      requireNonNull(branch, "branch");
      requireNonNull(why, "why");
    }
  }

  /**
   * Conflicting results: a participant did the opposite of what was decided.
   *
   * @param facts one line for each branch, with what is known of it
   */
  record Hazard<R>(TxId id, List<String> facts) implements Outcome<R> {
    public Hazard {
      requireNonNull(id, "id");
      facts = List.copyOf(facts);
    }
  }

  /** Which way an unfinished transaction will end. */
  enum Direction {
    /** Either way is still possible. */
    UNDECIDED,
    /** It will be done: nothing can stop it any more. */
    FORWARD,
    /** It will be undone. */
    BACKWARD
  }
}
