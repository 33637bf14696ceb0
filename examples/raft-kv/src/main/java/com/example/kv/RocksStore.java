package com.example.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.example.kv.api.Command;
import com.example.kv.api.Result;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.raft.DurableStateMachine;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.RocksObject;
import org.rocksdb.WriteBatchWithIndex;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine. The data and the Raft node's records are in two column families.
 *
 * <p>RocksDB's write-ahead log is disabled, because the Raft log already holds every command since
 * the last {@link #sync}. Atomic flushes keep the column families consistent after a crash.
 */
final class RocksStore implements DurableStateMachine, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RocksStore.class);
  private static final int END_OF_SNAPSHOT = -1;

  /** Sorts after every key, because UTF-8 never contains this byte. */
  private static final byte[] AFTER_ALL_KEYS = {(byte) 0xFF};

  static {
    RocksDB.loadLibrary();
  }

  private final DBOptions options =
      new DBOptions()
          .setCreateIfMissing(true)
          .setCreateMissingColumnFamilies(true)
          .setAtomicFlush(true);
  private final ColumnFamilyOptions familyOptions = new ColumnFamilyOptions();
  private final WriteOptions writeOptions = new WriteOptions().setDisableWAL(true);
  private final ReadOptions readOptions = new ReadOptions();

  /** The writes since the last commit, indexed so that later commands can read them. */
  private final WriteBatchWithIndex batch = new WriteBatchWithIndex(true);

  private final List<ColumnFamilyHandle> families = new ArrayList<>();
  private final ColumnFamilyHandle recordFamily;
  private final RocksDB db;

  RocksStore(Path directory) throws IOException, RocksDBException {
    var descriptors =
        List.of(
            new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, familyOptions),
            new ColumnFamilyDescriptor("records".getBytes(UTF_8), familyOptions));
    db =
        RocksDB.open(options, Files.createDirectories(directory).toString(), descriptors, families);
    recordFamily = families.get(1);
  }

  @Override
  public byte[] apply(long index, ByteBuffer command) {
    return apply(index, 0, command);
  }

  @Override
  public byte[] apply(long index, long term, ByteBuffer command) {
    try {
      return execute(Command.parseFrom(command), term).toByteArray();
    } catch (InvalidProtocolBufferException e) {
      // Throwing for an invalid command would stop every node.
      return error("the command is malformed").toByteArray();
    } catch (NumberFormatException | ArithmeticException e) {
      return error("the value or the sum is not a 64-bit integer").toByteArray();
    }
  }

  private Result execute(Command command, long term) {
    if (command.getTerm() != 0 && command.getTerm() != term) {
      return error("the leader has changed");
    }
    return switch (command.getOperationCase()) {
      case PUT -> {
        put(command.getKey(), command.getPut());
        yield Result.getDefaultInstance();
      }
      case INCREMENT -> increment(command.getKey(), command.getIncrement());
      case OPERATION_NOT_SET -> error("the operation is unknown");
    };
  }

  private Result increment(String key, long delta) {
    Result old = get(key);
    long count = old.hasValue() ? Long.parseLong(old.getValue().toStringUtf8()) : 0;
    ByteString sum = ByteString.copyFromUtf8(Long.toString(Math.addExact(count, delta)));
    put(key, sum);
    return Result.newBuilder().setValue(sum).build();
  }

  private static Result error(String message) {
    return Result.newBuilder().setError(message).build();
  }

  private void put(String key, ByteString value) {
    try {
      batch.put(key.getBytes(UTF_8), value.toByteArray());
    } catch (RocksDBException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Looks up a key. Must be called on the state machine's thread. */
  Result get(String key) {
    try {
      byte[] value = batch.getFromBatchAndDB(db, readOptions, key.getBytes(UTF_8));
      return value == null
          ? Result.getDefaultInstance()
          : Result.newBuilder().setValue(ByteString.copyFrom(value)).build();
    } catch (RocksDBException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public Map<String, byte[]> records() throws IOException {
    try (RocksIterator entries = db.newIterator(recordFamily)) {
      Map<String, byte[]> records = new HashMap<>();
      for (entries.seekToFirst(); entries.isValid(); entries.next()) {
        records.put(new String(entries.key(), UTF_8), entries.value());
      }
      entries.status();
      return records;
    } catch (RocksDBException e) {
      throw new IOException(e);
    }
  }

  @Override
  public void commit(Map<String, byte[]> records) throws IOException {
    try {
      for (var record : records.entrySet()) {
        byte[] key = record.getKey().getBytes(UTF_8);
        if (record.getValue().length == 0) {
          batch.delete(recordFamily, key);
        } else {
          batch.put(recordFamily, key, record.getValue());
        }
      }
      db.write(writeOptions, batch);
      batch.clear();
    } catch (RocksDBException e) {
      throw new IOException(e);
    }
  }

  @Override
  public void sync() throws IOException {
    try (var flush = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
      db.flush(flush, families);
    } catch (RocksDBException e) {
      throw new IOException(e);
    }
  }

  @Override
  public View snapshot() {
    RocksIterator entries = db.newIterator(); // An iterator is a point-in-time view.
    return new View() {
      @Override
      public void writeTo(OutputStream out) throws IOException {
        var data = new DataOutputStream(new BufferedOutputStream(out));
        try {
          for (entries.seekToFirst(); entries.isValid(); entries.next()) {
            for (byte[] field : List.of(entries.key(), entries.value())) {
              data.writeInt(field.length);
              data.write(field);
            }
          }
          entries.status(); // A read error also ends the loop.
        } catch (RocksDBException e) {
          throw new IOException(e);
        }
        data.writeInt(END_OF_SNAPSHOT);
        data.flush();
      }

      @Override
      public void close() {
        entries.close();
      }
    };
  }

  /** Replaces the data but not the records, so the node repeats an interrupted restore. */
  @Override
  public void restore(InputStream in) throws IOException {
    var data = new DataInputStream(new BufferedInputStream(in));
    try {
      db.deleteRange(writeOptions, new byte[0], AFTER_ALL_KEYS);
      for (int length = data.readInt(); length != END_OF_SNAPSHOT; length = data.readInt()) {
        byte[] key = data.readNBytes(length);
        db.put(writeOptions, key, data.readNBytes(data.readInt()));
      }
    } catch (RocksDBException e) {
      throw new IOException(e);
    }
    LOG.info("kv.restored");
  }

  @Override
  public void close() {
    families.forEach(ColumnFamilyHandle::close);
    List.of(db, batch, readOptions, writeOptions, familyOptions, options)
        .forEach(RocksObject::close);
  }
}
