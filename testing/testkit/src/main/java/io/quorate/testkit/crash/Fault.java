package io.quorate.testkit.crash;

/**
 * The faults and unexpected events that can be injected at a choice point of a run. The constants
 * are ordered by their codes, which are part of the replay format, so new ones are added at the
 * end.
 */
public enum Fault {
  /**
   * The coordinator crashes before an append, or after it with all the resulting calls in flight.
   * Any prefix of the records that were not durable may survive, and each call in flight is lost or
   * arrives later.
   */
  CRASH(1, Kind.CRASH),

  /**
   * The coordinator pauses just before an append for so long that another takes over, and then
   * continues with its stale epoch.
   */
  PAUSE(2, Kind.CRASH),

  /** A participant refuses for a business reason, without any effect. */
  REFUSAL(3, Kind.ABORT),

  /** The caller cancels the transaction. */
  CANCEL(4, Kind.ABORT),

  /** A call never arrives, and the coordinator immediately gets a connection error. */
  CALL_LOST(5, Kind.TRANSIENT),

  /** A call takes effect but its reply is lost, and the coordinator gets a connection error. */
  REPLY_LOST(6, Kind.TRANSIENT),

  /** A call times out, and is delivered at any later point. */
  CALL_LATE(7, Kind.TRANSIENT),

  /** A call is delivered a second time, at any later moment. */
  DUPLICATE(8, Kind.TRANSIENT),

  /**
   * A participant replies that the work is still in progress, and completes it at any later point.
   */
  ONGOING(9, Kind.TRANSIENT),

  /**
   * The reply arrives only after one of the transaction's timers, such as its deadline, has fired.
   */
  SLOW(10, Kind.TRANSIENT),

  /** A timer fires although none is due. */
  SPURIOUS_TICK(11, Kind.TRANSIENT),

  /** A waiting transaction is evicted from memory, and reloaded from the log when it is due. */
  PUT_ASIDE(12, Kind.TRANSIENT),

  /**
   * An append is written, but the log is unavailable for so long that the transaction is dropped
   * from memory and read again, under the same epoch.
   */
  LOG_AWAY_WRITTEN(13, Kind.TRANSIENT),

  /** Like {@link #LOG_AWAY_WRITTEN}, except that nothing was written. */
  LOG_AWAY_LOST(14, Kind.TRANSIENT);

  /** The category of a fault, each with its own limit per run. */
  enum Kind {
    /** The coordinator crashes or pauses. */
    CRASH,
    /** A participant refuses, or the caller cancels. */
    ABORT,
    /** Any other fault, such as a lost message. */
    TRANSIENT
  }

  private final int code;
  private final Kind kind;

  Fault(int code, Kind kind) {
    this.code = code;
    this.kind = kind;
  }

  Kind kind() {
    return kind;
  }

  /** Returns the code of this fault in replay strings, where 0 means no fault. */
  int code() {
    return code;
  }
}
