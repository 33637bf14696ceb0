package io.quorate.core.tx.machine;

import static java.util.Objects.requireNonNull;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.log.LogRecord;
import java.time.Instant;
import java.util.List;

/**
 * The input from which a protocol recovers a transaction's state.
 *
 * @param history all records of the transaction in order, starting with its {@code BEGIN}
 * @param epoch the epoch under which the transaction continues
 * @param now the current time on the log's clock
 * @param afterCrash whether a crash may have lost later records that were written without an fsync
 *     ({@code LAZY}); true unless this same epoch wrote the last record
 */
public record Recovery(List<LogRecord> history, Epoch epoch, Instant now, boolean afterCrash) {
  public Recovery {
    history = List.copyOf(history);
    if (history.isEmpty()) {
      throw new IllegalArgumentException("history: empty (expected: at least the BEGIN record)");
    }
    requireNonNull(epoch, "epoch");
    requireNonNull(now, "now");
  }
}
