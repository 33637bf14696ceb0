package io.quorate.raftsim.disk;

import io.quorate.raft.StateMachine;
import io.quorate.raft.core.Message;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.replica.SnapshotVault;
import io.quorate.raft.transport.SnapshotBytes;
import io.quorate.raft.transport.SnapshotSink;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** Stores snapshots in memory. An interrupted transfer is resumed, unless the node has crashed. */
final class ModelVault implements SnapshotVault {
  /** A stored snapshot. */
  record Kept(SnapshotMark mark, byte[] bytes) {}

  private final BooleanSupplier isDiskFull;
  private final TreeMap<Long, Kept> kept = new TreeMap<>();
  private final TreeMap<Long, ByteArrayOutputStream> partial = new TreeMap<>();

  private long identity;

  ModelVault(BooleanSupplier isDiskFull) {
    this.isDiskFull = isDiskFull;
  }

  @Override
  public void save(SnapshotMark mark, StateMachine.View view) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    view.writeTo(bytes);
    if (isDiskFull.getAsBoolean()) {
      throw new IOException("no room for a snapshot of " + bytes.size() + " bytes");
    }
    kept.put(mark.index(), new Kept(mark, bytes.toByteArray()));
  }

  @Override
  public InputStream open(SnapshotMark mark) throws IOException {
    Kept found = kept.get(mark.index());
    if (found == null) {
      throw new IOException("no snapshot of entry " + mark.index());
    }
    return new ByteArrayInputStream(found.bytes);
  }

  @Override
  public Outgoing outgoing(long minimumIndex) throws IOException {
    Map.Entry<Long, Kept> newest = kept.lastEntry();
    if (newest == null || newest.getKey() < minimumIndex) {
      throw new IOException("no snapshot that covers entry " + minimumIndex);
    }
    Kept found = newest.getValue();
    // As in a real file, a checksum detects a transfer that was resumed from a different snapshot.
    ByteBuffer file =
        ByteBuffer.allocate(found.bytes.length + Integer.BYTES)
            .put(found.bytes)
            .putInt(Arrays.hashCode(found.bytes));
    return new Outgoing(found.mark, new Bytes(file.array()));
  }

  @Override
  public void checkpoint(SnapshotMark mark, long keptIndex) throws IOException {
    if (isDiskFull.getAsBoolean()) {
      throw new IOException("no space for a checkpoint");
    }
  }

  @Override
  public long identity() {
    return identity;
  }

  @Override
  public void saveIdentity(long stamp) {
    identity = stamp;
  }

  @Override
  public SnapshotSink incoming(Message.InstallSnapshot install) {
    return new Sink(install.mark());
  }

  void forgetBefore(long index) {
    kept.headMap(index).clear();
    partial.headMap(index).clear();
  }

  void crash() {
    partial.clear();
  }

  Map<Long, Kept> copy() {
    return Map.copyOf(kept);
  }

  void replace(Map<Long, Kept> by) {
    kept.clear();
    kept.putAll(by);
    partial.clear();
  }

  private record Bytes(byte[] bytes) implements SnapshotBytes {
    @Override
    public long size() {
      return bytes.length;
    }

    @Override
    public int read(ByteBuffer target, long offset) {
      int length = (int) Math.min(target.remaining(), bytes.length - offset);
      target.put(bytes, (int) offset, length);
      return length;
    }

    @Override
    public void close() {
      // There is nothing to release.
    }
  }

  private final class Sink implements SnapshotSink {
    private final SnapshotMark mark;

    Sink(SnapshotMark mark) {
      this.mark = mark;
    }

    @Override
    public long resumeAt() {
      ByteArrayOutputStream received = partial.get(mark.index());
      return received == null ? 0 : received.size();
    }

    @Override
    public void write(ByteBuffer bytes, long offset) throws IOException {
      ByteArrayOutputStream received =
          partial.computeIfAbsent(mark.index(), index -> new ByteArrayOutputStream());
      if (offset != received.size()) {
        throw new IOException("bytes from %d (expected: %d)".formatted(offset, received.size()));
      }
      while (bytes.hasRemaining()) {
        received.write(bytes.get());
      }
    }

    @Override
    public void complete() throws IOException {
      ByteArrayOutputStream received = partial.remove(mark.index());
      if (received == null || received.size() < Integer.BYTES) {
        throw new IOException("the received part was deleted");
      }
      byte[] file = received.toByteArray();
      byte[] bytes = Arrays.copyOf(file, file.length - Integer.BYTES);
      if (ByteBuffer.wrap(file).getInt(bytes.length) != Arrays.hashCode(bytes)) {
        throw new IOException("the snapshot does not match its checksum");
      }
      kept.putIfAbsent(mark.index(), new Kept(mark, bytes));
    }

    @Override
    public void abort() {
      // The received bytes are kept, so that the transfer can be resumed.
    }
  }
}
