package io.quorate.sagasoak;

import io.quorate.core.tx.TxId;

/** The input of an audited saga. The saga's ID contains all of it. */
record Order(Kind kind, long number) {
  private static final int LOCKS = 3;

  /** The path that the saga takes. */
  enum Kind {
    /** Every step succeeds. */
    PLAIN,
    /** The pivot refuses. */
    REFUSED,
    /** The first response of an action is lost. */
    RETRIED,
    /** The pivot refuses, and the first response of a compensation is lost. */
    UNDO_RETRIED,
    /** Competes for one of a few semantic locks, and may time out waiting for it. */
    LOCKED,
    /** Has a slow step, with which a cancellation races. */
    CANCELLED,
    /** Waits for a signal before the pivot. Only replicas have its definition. */
    SIGNALLED,
    /** Waits for the reply to a request before the pivot. Only replicas have its definition. */
    REPLIED,
    /** Polls in its second step for as long as the table {@code hold} has a row. */
    HELD,
    /** Like {@link #HELD}, but of a version of the definition that only replicas have. */
    NEW_VERSION,
    /** Halts every process that runs its second step. */
    POISON
  }

  static Order parse(String id) {
    String[] parts = id.split("-", 2);
    return new Order(Kind.valueOf(parts[0]), Long.parseLong(parts[1]));
  }

  TxId id() {
    return new TxId(toString());
  }

  String lock() {
    return kind == Kind.LOCKED ? "account-" + number % LOCKS : toString();
  }

  boolean isRefused() {
    return kind == Kind.REFUSED || kind == Kind.UNDO_RETRIED;
  }

  boolean mayBeUndone() {
    return isRefused() || kind == Kind.LOCKED || kind == Kind.CANCELLED;
  }

  @Override
  public String toString() {
    return kind + "-" + number;
  }
}
