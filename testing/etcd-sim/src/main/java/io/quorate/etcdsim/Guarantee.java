package io.quorate.etcdsim;

/** The guarantees of etcd's watch API. */
public enum Guarantee {
  /** Every event matches the watcher's key range and filters. */
  FILTER,
  /** Events arrive in revision order. */
  ORDERED,
  /** No event is delivered twice. */
  UNIQUE,
  /** The events of a revision arrive in one response, unless the client allows fragments. */
  ATOMIC,
  /** A progress report comes after all events up to its revision, and before all others. */
  BOOKMARKABLE,
  /** A watcher from an earlier revision begins with the first event from there on. */
  RESUMABLE,
  /** An event shows whether it created the key. */
  IS_CREATE,
  /** No event between two others is missing. */
  RELIABLE,
  /** An event's previous value is the one that the event replaced. */
  PREVIOUS
}
