package io.quorate.testkit.crash;

import io.quorate.core.tx.Phase;

/**
 * The actual effects at one participant, recorded independently of the log and the protocol. Not
 * thread-safe.
 *
 * <p>TRY performs or reserves the work of the participant's branch, CONFIRM makes it final, and
 * CANCEL undoes it.
 */
final class BranchFacts {
  private final String name;
  private int tries;
  private int confirms;
  private int cancels;
  private boolean cancelled;
  private long newestEpoch;

  BranchFacts(String name) {
    this.name = name;
  }

  String name() {
    return name;
  }

  /** How often a phase's business effect happened. */
  int effects(Phase phase) {
    return switch (phase) {
      case TRY -> tries;
      case CONFIRM -> confirms;
      case CANCEL -> cancels;
    };
  }

  /** Returns whether TRY took effect and was neither cancelled nor confirmed. */
  boolean isReserved() {
    return isInEffect() && !isConfirmed();
  }

  /** Whether the effect of TRY happened and was not undone. */
  boolean isInEffect() {
    return tries > cancels;
  }

  boolean isConfirmed() {
    return confirms > 0;
  }

  /** Returns whether a CANCEL succeeded, even if there was nothing to undo. */
  boolean isCancelled() {
    return cancelled;
  }

  /** Returns the highest epoch that the participant has seen. */
  long newestEpoch() {
    return newestEpoch;
  }

  void effect(Phase phase) {
    switch (phase) {
      case TRY -> tries++;
      case CONFIRM -> confirms++;
      case CANCEL -> cancels++;
    }
  }

  void cancelled() {
    cancelled = true;
  }

  void observeEpoch(long epoch) {
    newestEpoch = Math.max(newestEpoch, epoch);
  }

  @Override
  public String toString() {
    return "%s: try %d, confirm %d, cancel %d%s"
        .formatted(name, tries, confirms, cancels, cancelled ? ", cancel received" : "");
  }
}
