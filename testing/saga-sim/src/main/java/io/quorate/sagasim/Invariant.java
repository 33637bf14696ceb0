package io.quorate.sagasim;

/** The guarantees that every run checks; see {@code docs/reference/testkit.md}. */
enum Invariant {
  ACCEPTED_SIGNAL,
  REFUSED_SIGNAL,
  ONE_WINNER,
  PARALLELISM,
  ITEMS_COMPENSATED,
  AT_MOST_ONCE,
  ATOMICITY,
  STABLE_OUTCOME,
  FULL_WAIT,
  DUPLICATE_REPLY,
  FENCING_TOKEN,
  DURABLE_START,
  RETENTION,
  NOTHING_HELD,
  NOTHING_RETAINED,
  TERMINATION,
  NO_EXCEPTION
}
