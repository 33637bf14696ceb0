package io.quorate.raftsim.internal.soak.link;

import java.time.Duration;

/** The state of a link. With network namespaces, cut links behave like stalled ones. */
public sealed interface LinkState {
  /** The link works. */
  LinkState OPEN = new Open();

  /** The link accepts connections but forwards nothing, without an error. */
  LinkState STALLED = new Stalled();

  /** The link closes all connections and refuses new ones. */
  LinkState CUT = new Cut();

  /** See {@link #OPEN}. */
  record Open() implements LinkState {}

  /**
   * The link delays all data, in order.
   *
   * @param by the minimum delay
   */
  record Late(Duration by) implements LinkState {}

  /** See {@link #STALLED}. */
  record Stalled() implements LinkState {}

  /** See {@link #CUT}. */
  record Cut() implements LinkState {}
}
