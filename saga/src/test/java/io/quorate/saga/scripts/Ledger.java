package io.quorate.saga.scripts;

import io.quorate.core.tx.Phase;

/** How often the work of each phase has really taken effect. */
record Ledger(int applied, int confirmed, int undone) {
  static final Ledger EMPTY = new Ledger(0, 0, 0);

  Ledger plus(Phase phase) {
    return switch (phase) {
      case TRY -> new Ledger(applied + 1, confirmed, undone);
      case CONFIRM -> new Ledger(applied, confirmed + 1, undone);
      case CANCEL -> new Ledger(applied, confirmed, undone + 1);
    };
  }

  int of(Phase phase) {
    return switch (phase) {
      case TRY -> applied;
      case CONFIRM -> confirmed;
      case CANCEL -> undone;
    };
  }

  /** Returns whether nothing has happened twice, or without its action. */
  boolean isSound() {
    return applied <= 1 && confirmed + undone <= applied;
  }
}
