package io.quorate.core.internal.tx;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import java.util.List;
import java.util.Map;

/**
 * A start or a signal that a test has checked, and applies if its local transaction commits.
 *
 * @param begin the first record of a start; empty for a signal
 * @param slots the content of a signal, by its slot; empty for a start
 */
public record UncommittedChange(
    TxId id, List<LogRecord> begin, Map<String, byte[]> slots, Runnable commit) {}
