package io.quorate.core.tx;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonValue;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The result of a transaction, as reported to its caller. It is always consistent with the log: a
 * transaction that is not durably decided is {@link Pending}.
 *
 * @param <R> the type of value that a successful transaction returns
 */
public sealed interface Outcome<R> {

  /** Returns the transaction ID. */
  TxId id();

  /**
   * Returns the stable JSON form of this outcome, which Jackson 2 and 3 write automatically: {@code
   * kind} ({@code done}, {@code undone}, {@code pending}, {@code parked} or {@code hazard}),
   * followed by the record's components. IDs are strings, the direction is in lower case, and a
   * {@code null} value is omitted. This form is meant for customers, so the reason of a {@link
   * Parked} and the facts of a {@link Hazard} are replaced by {@code waits for an operator}.
   */
  @JsonValue // Has no arguments, because javac warns about them in projects without Jackson.
  default Map<String, Object> toMap() {
    return OutcomeJson.of(this);
  }

  /**
   * Converts this outcome to a participant's verdict, for a transaction that is nested in another
   * one, for example as a saga step. To poll an unfinished transaction, run it again with the same
   * ID.
   *
   * @param encode encodes the value of a {@link Done} outcome for the enclosing transaction to
   *     store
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

  /** The transaction succeeded, and all of its effects stand. This outcome is final. */
  record Done<R>(TxId id, R value) implements Outcome<R> {
    public Done {
      requireNonNull(id, "id");
    }
  }

  /**
   * The transaction was rolled back, and none of its effects remain. This outcome is final.
   *
   * @param why the original cause of the rollback. A caller gets the text of a refusal, but not
   *     that of an error, which can quote other customers' data; operators see it in the timeline
   */
  record Undone<R>(TxId id, String why) implements Outcome<R> {
    public Undone {
      requireNonNull(id, "id");
      requireNonNull(why, "why");
    }
  }

  /**
   * The transaction has not finished. This coordinator or its successor continues it automatically,
   * provided that its start was recorded.
   *
   * @param direction whether it will succeed or roll back, as far as that is durably decided
   * @param waitingFor the branches that it is waiting for, or the definition that this process
   *     lacks; empty if this process has no such information
   */
  record Pending<R>(TxId id, Direction direction, List<String> waitingFor) implements Outcome<R> {
    public Pending {
      requireNonNull(id, "id");
      requireNonNull(direction, "direction");
      waitingFor = List.copyOf(waitingFor);
    }
  }

  /**
   * The transaction is waiting for an operator: a branch has exhausted its attempts, a call cannot
   * safely be repeated, or the records do not match the definition.
   *
   * @param branch the name of the stuck branch
   * @param why the error of the last attempt, which is for operators and can quote any data
   * @param attempts the number of attempts made
   */
  record Parked<R>(TxId id, String branch, String why, int attempts) implements Outcome<R> {
    public Parked {
      requireNonNull(id, "id");
      requireNonNull(branch, "branch");
      requireNonNull(why, "why");
    }
  }

  /**
   * The participants are inconsistent, because one of them did the opposite of what was decided. An
   * operator has to reconcile their data.
   *
   * @param facts one line per branch, describing its known state
   */
  record Hazard<R>(TxId id, List<String> facts) implements Outcome<R> {
    public Hazard {
      requireNonNull(id, "id");
      facts = List.copyOf(facts);
    }
  }

  /** The way in which an unfinished transaction will end. */
  enum Direction {
    /** The transaction may still succeed or roll back. */
    UNDECIDED,
    /** The transaction has passed its point of no return and will be completed. */
    FORWARD,
    /** The transaction will be rolled back. */
    BACKWARD
  }
}
