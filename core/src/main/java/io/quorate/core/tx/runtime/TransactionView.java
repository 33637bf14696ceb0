package io.quorate.core.tx.runtime;

import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.machine.Decision;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.core.tx.machine.Standing;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The full details of one transaction, for operators.
 *
 * @param head the sequence number, status and timestamps as of the last record
 * @param protocol the ID of the transaction's protocol
 * @param history the transaction's records
 * @param standing the state that the protocol derives from the records
 * @param decisions the operators' decisions, in order
 * @param setAside the reason why this process skips the transaction, or {@code null} if it does not
 */
public record TransactionView(
    TxHead head,
    ProtocolId protocol,
    List<LogRecord> history,
    Standing standing,
    List<Decision> decisions,
    @Nullable String setAside) {
  public TransactionView {
    history = List.copyOf(history);
    decisions = List.copyOf(decisions);
  }

  /** Returns whether the transaction has ended. */
  public boolean isEnded() {
    return head.status() == TxHead.Status.ENDED;
  }
}
