package io.quorate.testkit.linearizability;

import static java.util.Objects.requireNonNull;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One operation in a history, as observed by the client. Immutable.
 *
 * <p>{@code argument}, {@code expected} and {@code result} are strings, numbers, booleans or null.
 * Numbers are compared by value: integers that fit in 64 bits become a {@link Long}, and other
 * numbers a {@link java.math.BigDecimal}.
 *
 * <p>An operation that returned in the same nanosecond in which another was invoked is considered
 * concurrent with it, because the clock cannot order the two.
 *
 * @param client the ID of the client, which may have several calls in flight
 * @param key the key that the operation accesses
 * @param op the name of the operation in the {@link Model}, such as {@code put}, {@code get} or
 *     {@code cas}
 * @param argument the argument; for a {@code cas}, the new value
 * @param expected the value that a {@code cas} compares with
 * @param result the returned value; null if the outcome is unknown
 * @param outcome whether the operation was executed
 * @param startNanos the invocation time, on a clock shared by all clients
 * @param endNanos the return time, not before {@code startNanos}; may be null only if the outcome
 *     is unknown. For an unknown outcome it is the time at which the client gave up, and does not
 *     bound when the operation takes effect
 */
public record Operation(
    long client,
    String key,
    String op,
    @Nullable Object argument,
    @Nullable Object expected,
    @Nullable Object result,
    Outcome outcome,
    long startNanos,
    @Nullable Long endNanos) {

  /** The outcome of an operation, as known to the client. */
  public enum Outcome {
    /** The operation was executed between its start and end times, and returned {@code result}. */
    OK,
    /**
     * The operation definitely had no effect and never will. It reveals nothing about the state, so
     * the check ignores it. A {@code cas} whose comparison failed was executed, and is {@link #OK}
     * with the result false.
     */
    FAILED,
    /** The operation may take effect at any time after its start, or never. */
    UNKNOWN
  }

  /**
   * Creates an operation, normalizing its values.
   *
   * @throws IllegalArgumentException if the end precedes the start, or the outcome is inconsistent
   *     with the end or the result; the message names the field, the value and the rule
   */
  public Operation {
    requireNonNull(key, "key");
    requireNonNull(op, "op");
    requireNonNull(outcome, "outcome");
    argument = Values.canonical("arg", argument);
    expected = Values.canonical("expect", expected);
    result = Values.canonical("result", result);
    objection(outcome, result, startNanos, endNanos)
        .ifPresent(objection -> {
          throw new IllegalArgumentException(objection.toString());
        });
  }

  /**
   * Validates that the outcome, result and timestamps are consistent, independently of any model.
   */
  static Optional<Objection> objection(
      Outcome outcome, @Nullable Object result, long startNanos, @Nullable Long endNanos) {
    if (endNanos == null && outcome != Outcome.UNKNOWN) {
      return Optional.of(new Objection("end", "null", "a number, unless ok is null"));
    }
    if (endNanos != null && endNanos < startNanos) {
      return Optional.of(
          new Objection("start", Long.toString(startNanos), "<= end, which is " + endNanos));
    }
    if (outcome == Outcome.UNKNOWN && result != null) {
      return Optional.of(new Objection("result", Values.shown(result), "null, because ok is null"));
    }
    return Optional.empty();
  }

  /** Returns whether the outcome is unknown. */
  public boolean isUnknown() {
    return outcome == Outcome.UNKNOWN;
  }

  /**
   * Returns a copy with an unknown outcome, which permits every linearization that this operation
   * does.
   */
  Operation asUnknown() {
    return new Operation(
        client, key, op, argument, expected, null, Outcome.UNKNOWN, startNanos, null);
  }

  /** Returns a short label, such as {@code put 5}, {@code get = 5} or {@code cas 5 → 6 = true}. */
  String label() {
    StringBuilder label = new StringBuilder(op);
    if (expected != null || op.equals(Register.CAS)) {
      label.append(' ').append(Values.shown(expected)).append(" →");
    }
    if (argument != null || !op.equals(Register.GET)) {
      label.append(' ').append(Values.shown(argument));
    }
    return switch (outcome) {
      case UNKNOWN -> label.append(" ?").toString();
      case FAILED -> label.append(" failed").toString();
      case OK ->
          op.equals(Register.GET) || result != null
              ? label.append(" = ").append(Values.shown(result)).toString()
              : label.toString();
    };
  }

  /** Returns a human-readable description in which long values are truncated. */
  @Override
  public String toString() {
    return "client %d: %s %s [%d, %s]"
        .formatted(
            client, Values.shown(key), label(), startNanos, endNanos == null ? "…" : endNanos);
  }
}
