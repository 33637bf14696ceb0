package io.quorate.sagasim;

/** The faults and outcomes that are counted, to show that the runs really reach them. */
enum Occurrence {
  CRASH,
  LAZY_RECORDS_LOST,
  PAUSE,
  CLOCK_BEHIND,
  SLOW_STATEMENT,
  STATEMENT_LOST,
  RESPONSE_LOST,
  LATE_CALL,
  DUPLICATE_REPLY,
  UPGRADE,
  DOWNGRADE,
  FAILOVER,
  RECORDS_LOST,
  SIGNAL_ACCEPTED,
  SIGNAL_REFUSED,
  TIMED_OUT,
  CANCELLED,
  DEADLINE_PASSED,
  MIGRATED,
  MIGRATED_TWICE,
  DONE,
  UNDONE,
  PARKED
}
