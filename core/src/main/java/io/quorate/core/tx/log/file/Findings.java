package io.quorate.core.tx.log.file;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogRecord.Kind;
import io.quorate.core.tx.log.TxHead.Status;
import io.quorate.core.wal.WalRecord;
import io.quorate.core.wal.WalVisitor;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Collects all readable transactions of a log for the command-line tool. Unlike {@link Loader}, it
 * continues past corrupt or missing records.
 */
final class Findings implements WalVisitor {

  /**
   * A record with the epoch and timestamp of its append.
   *
   * @param at the WAL position of the first copy that was found
   */
  record Found(LogRecord logRecord, long epoch, Instant time, long at) {}

  /** The records found for one transaction. If an ID was reused, only its last use is kept. */
  static final class Transaction {
    private final TxId tx;
    private final TreeMap<Integer, Found> records = new TreeMap<>();
    private boolean ended;

    private Transaction(TxId tx) {
      this.tx = tx;
    }

    TxId tx() {
      return tx;
    }

    /** Returns the records in sequence order; never empty. */
    Collection<Found> records() {
      return records.values();
    }

    Found last() {
      return records.lastEntry().getValue();
    }

    Status status() {
      return ended ? Status.ENDED : Status.after(last().logRecord().kind());
    }

    /** Returns the number of records that are known to be missing. */
    int missing() {
      boolean endIsMissing = ended && last().logRecord().kind() != Kind.END;
      return records.lastKey() + 1 - records.size() + (endIsMissing ? 1 : 0);
    }

    private void collect(Found found) {
      records.putIfAbsent(found.logRecord().seq(), found);
      ended |= found.logRecord().kind() == Kind.END;
    }
  }

  private final TreeMap<TxId, Transaction> transactions = new TreeMap<>();
  private final List<String> unreadable = new ArrayList<>();

  @Override
  public boolean visit(WalRecord next) {
    if (next.type() != Journal.APPEND && next.type() != Journal.CARRY) {
      return true;
    }
    try {
      ByteBuffer in = ByteBuffer.wrap(next.payload());
      while (in.hasRemaining()) {
        collect(next, in);
      }
    } catch (IllegalArgumentException
        | BufferUnderflowException
        | IndexOutOfBoundsException
        | DateTimeException bad) {
      unreadable.add("cannot decode %s: %s".formatted(next, bad));
    }
    return true;
  }

  private void collect(WalRecord next, ByteBuffer in) {
    if (AppendCodec.version(in) > AppendCodec.VERSION) {
      throw new IllegalArgumentException("unsupported format version " + AppendCodec.version(in));
    }
    AppendCodec.Head head = AppendCodec.head(in);
    Transaction known = transactions.get(head.tx());
    boolean begins = next.type() == Journal.APPEND && head.firstSeq() == 0;
    Transaction transaction = known == null || begins ? new Transaction(head.tx()) : known;
    transaction.ended |= next.type() == Journal.CARRY && AppendCodec.hasEndedFlag(next.word1());
    AppendCodec.records(
        in,
        head,
        each -> transaction.collect(new Found(each, head.epoch(), head.time(), next.start())));
    if (!transaction.records.isEmpty()) {
      transactions.put(head.tx(), transaction);
    }
  }

  /** Returns the transactions, sorted by ID. */
  Map<TxId, Transaction> transactions() {
    return transactions;
  }

  /** Returns an error message for each record that could not be decoded. */
  List<String> unreadable() {
    return unreadable;
  }
}
