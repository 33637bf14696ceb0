package io.quorate.core.tx.runtime;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.machine.ProtocolId;
import java.time.Instant;

/**
 * A branch whose attempts are used up, as the filter of {@link Operator#resolveAll} sees it.
 *
 * @param tx its transaction
 * @param protocol the transaction's definition
 * @param branch the name of the step or participant
 * @param cause the error of the last attempt
 * @param since when the transaction was parked, in the log's time
 */
public record ParkedBranch(
    TxId tx, ProtocolId protocol, String branch, String cause, Instant since) {}
