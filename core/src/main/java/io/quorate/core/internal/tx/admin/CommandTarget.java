package io.quorate.core.internal.tx.admin;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.Standing;
import io.quorate.core.tx.runtime.TransactionView;
import java.time.Instant;
import java.util.Optional;

/** The part of the public {@code Operator} that a {@link Command} runs on. */
public interface CommandTarget {
  /** Returns the details of a transaction, or empty if it is unknown. */
  Optional<TransactionView> show(TxId tx);

  /** Resolves a branch that is waiting for an operator. */
  Standing resolve(TxId tx, Resolution resolution);

  /** Marks a saga step as done, with its encoded result. */
  Standing takeAsDone(TxId tx, String branch, byte[] result, String by, String why);

  /** Sends an encoded value to a saga step that awaits a signal. */
  Standing signal(TxId tx, String branch, byte[] value, String by, String why);

  /** Requests a rollback, which has no effect after the point of no return. */
  Standing cancel(TxId tx, String by, String why);

  /** Gives a waiting saga step another end time. */
  Standing moveTimer(TxId tx, String branch, Instant until, String by, String why);

  /** Ends a saga whose definition is gone. */
  Standing abandon(TxId tx, String by, String why);
}
