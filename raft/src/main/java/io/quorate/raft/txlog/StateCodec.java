package io.quorate.raft.txlog;

import io.quorate.core.internal.Require;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.raft.StateMachine;
import io.quorate.raft.txlog.TableState.Holder;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the state; the format is in the package description. */
final class StateCodec {
  private static final int VERSION = 1;
  private static final int HEAD_BYTES_MAX = 512;

  private StateCodec() {}

  /**
   * A view of the current state. Copies one reference for each transaction, since transactions are
   * immutable.
   */
  static StateMachine.View view(TableState state) {
    ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES_MAX);
    Holder holder = state.holder();
    head.putInt(VERSION);
    Bytes.put(head, state.latest());
    head.putLong(holder.epoch());
    Bytes.put(head, holder.owner());
    Bytes.put(head, holder.lease());
    Bytes.put(head, holder.expires());
    Bytes.put(head, state.limits());
    List<Tx> transactions = new ArrayList<>(state.transactions());
    head.putInt(transactions.size());
    return out -> {
      write(head.flip(), out);
      for (Tx each : transactions) {
        write(each, out);
      }
    };
  }

  private static void write(Tx tx, OutputStream out) throws IOException {
    ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES_MAX);
    List<LogRecord> records = tx.records();
    Bytes.put(head, tx.id().value());
    head.putLong(tx.head().epoch());
    Bytes.put(head, tx.head().startedAt());
    Bytes.put(head, tx.head().changedAt());
    write(head.putInt(records.size()).flip(), out);
    for (LogRecord each : records) {
      int size = Math.toIntExact(RecordCodec.size(each));
      ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + size).putInt(size);
      RecordCodec.encode(each, bytes);
      write(bytes.flip(), out);
    }
  }

  private static void write(ByteBuffer bytes, OutputStream out) throws IOException {
    byte[] copy = new byte[bytes.remaining()];
    bytes.get(copy);
    out.write(copy);
  }

  /**
   * Decodes a state.
   *
   * @throws IOException if reading fails, or the bytes are invalid or inconsistent
   */
  static TableState read(InputStream from) throws IOException {
    DataInputStream in = new DataInputStream(from);
    try {
      TableState state = new StateReader(in).read();
      if (in.read() >= 0) {
        throw new IOException("the transaction log's snapshot has trailing bytes");
      }
      return state;
    } catch (EOFException e) {
      throw new IOException("the transaction log's snapshot is truncated", e);
    } catch (TableFormatException | IllegalArgumentException e) {
      throw new IOException("the transaction log's snapshot is invalid: " + e.getMessage(), e);
    }
  }

  /** Decodes the parts of a state, in order. */
  private record StateReader(DataInputStream in) {

    TableState read() throws IOException {
      Bytes.requireVersion(in.readInt(), VERSION);
      Instant latest = instant();
      long epoch = in.readLong();
      String owner = name();
      ByteBuffer rest = bytes(3 * Bytes.TIME_BYTES + 2 * Long.BYTES);
      TableState state =
          Bytes.decodeFully(
              rest,
              all ->
                  new TableState(
                      latest,
                      new Holder(epoch, owner, Bytes.duration(all), Bytes.instant(all)),
                      Bytes.limits(all)));
      int count = in.readInt();
      Require.atLeast("transactions", count, 0);
      Require.atLeast("epoch", epoch, 0);
      TxId before = null;
      for (int i = 0; i < count; i++) {
        before = transaction(state, before);
      }
      return state;
    }

    private TxId transaction(TableState state, @Nullable TxId before) throws IOException {
      TxId id = new TxId(name());
      if (before != null && id.compareTo(before) <= 0) {
        throw new IllegalArgumentException(
            "transaction %s is out of order: it follows %s".formatted(id, before));
      }
      long epoch = in.readLong();
      if (epoch < 1 || epoch > state.holder().epoch()) {
        throw new IllegalArgumentException(
            "transaction %s: epoch %d (expected: 1..%d)"
                .formatted(id, epoch, state.holder().epoch()));
      }
      Instant startedAt = instant();
      Instant changedAt = instant();
      if (startedAt.isAfter(changedAt) || changedAt.isAfter(state.latest())) {
        throw new IllegalArgumentException(
            ("transaction %s has inconsistent times: started at %s and changed at %s,"
                    + " while the log's latest time is %s")
                .formatted(id, startedAt, changedAt, state.latest()));
      }
      int count = in.readInt();
      Require.atLeast("records", count, 1);
      List<LogRecord> records = new ArrayList<>();
      for (int seq = 0; seq < count; seq++) {
        records.add(record(id, seq));
      }
      state.put(Tx.restored(Sequence.require(records), epoch, startedAt, changedAt));
      return id;
    }

    private LogRecord record(TxId id, int seq) throws IOException {
      int size = in.readInt();
      Require.atLeast("record", size, 1);
      return Bytes.decodeFully(bytes(size), all -> RecordCodec.decode(all, id, seq));
    }

    private String name() throws IOException {
      int length = in.readUnsignedByte();
      return new String(raw(length), java.nio.charset.StandardCharsets.US_ASCII);
    }

    private Instant instant() throws IOException {
      return Bytes.decodeFully(bytes(Bytes.TIME_BYTES), Bytes::instant);
    }

    /**
     * Reads exactly {@code count} bytes. Memory is allocated as they arrive, so a corrupt length
     * cannot exhaust the heap.
     */
    private byte[] raw(int count) throws IOException {
      byte[] bytes = in.readNBytes(count);
      if (bytes.length < count) {
        throw new EOFException();
      }
      return bytes;
    }

    private ByteBuffer bytes(int count) throws IOException {
      return ByteBuffer.wrap(raw(count));
    }
  }
}
