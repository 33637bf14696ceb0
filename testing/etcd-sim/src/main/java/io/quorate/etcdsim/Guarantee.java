package io.quorate.etcdsim;

/** What etcd guarantees to the client of a watcher. */
public enum Guarantee {
  /** Only events that the watcher wants. */
  FILTER,
  /** No event comes before an earlier one. */
  ORDERED,
  /** No event comes twice. */
  UNIQUE,
  /** The events of a revision are not divided, unless the client allows it. */
  ATOMIC,
  /** A progress report comes after all events up to its revision, and before all others. */
  BOOKMARKABLE,
  /** A watcher from an earlier revision begins with the first event from there on. */
  RESUMABLE,
  /** An event tells whether it created the key. */
  IS_CREATE,
  /** No event between two others is missing. */
  RELIABLE,
  /** The earlier value is the one that the event replaced. */
  PREVIOUS
}
