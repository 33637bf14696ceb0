package io.quorate.raft.txlog;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.TxHead;
import io.quorate.raft.StateMachine;
import io.quorate.raft.txlog.TableReply.Invalid;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a replicated transaction log. Wrap it in a {@link
 * io.quorate.raft.session.SessionMachine} to join the group, and access it through a {@link
 * RaftTransactionLog}.
 *
 * <p><b>Determinism.</b> The table has no configuration, clock or randomness; limits and timestamps
 * are part of the commands. A command that this release does not recognize is rejected without
 * effect.
 *
 * <p><b>Time.</b> The table's time is the highest timestamp of any command so far, so it never
 * decreases. It is used only for record timestamps, leases and retention; fencing relies on the
 * epoch.
 *
 * <p><b>Snapshots.</b> Equal states produce identical bytes. Taking a snapshot copies one reference
 * per transaction.
 *
 * <p><b>Threads.</b> See {@link StateMachine}.
 */
public final class TransactionTable implements StateMachine {
  private TableState state = new TableState();

  /** Creates an empty table. */
  public TransactionTable() {}

  @Override
  public byte[] apply(long index, ByteBuffer command) {
    TableCommand decoded;
    try {
      decoded = CommandCodec.decode(command);
    } catch (TableFormatException e) {
      return ReplyCodec.encode(new TableReply(state.latest(), new Invalid()));
    }
    return ReplyCodec.encode(state.apply(decoded));
  }

  @Override
  public View snapshot() {
    return StateCodec.view(state);
  }

  @Override
  public void restore(InputStream in) throws IOException {
    state = StateCodec.read(in);
  }

  /**
   * The result of a lookup.
   *
   * @param latest the table's time
   * @param newest the number of the newest epoch
   */
  record ReadResult<T>(Instant latest, long newest, T value) {}

  private <T> ReadResult<T> result(T value) {
    return new ReadResult<>(state.latest(), state.holder().epoch(), value);
  }

  ReadResult<List<LogRecord>> read(TxId tx) {
    return result(state.read(tx));
  }

  ReadResult<Optional<TxHead>> head(TxId tx) {
    return result(state.head(tx));
  }

  /** The due transactions; empty if {@code epoch} is not the newest one. */
  ReadResult<Optional<List<TxHead>>> due(long epoch, Instant reading, int limit) {
    Instant now = reading.isAfter(state.latest()) ? reading : state.latest();
    return result(state.due(epoch, now, limit));
  }

  ReadResult<List<TxHead>> list(Set<TxHead.Status> statuses, @Nullable TxId after, int limit) {
    return result(state.list(statuses, after, limit));
  }

  ReadResult<TableStats> stats() {
    return result(
        new TableStats(state.transactions().size(), state.liveBytes(), state.retainedBytes()));
  }
}
