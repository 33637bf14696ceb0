package io.quorate.raft.internal.storage;

import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.storage.StorageException;
import io.quorate.raft.transport.SnapshotBytes;
import io.quorate.raft.transport.SnapshotSink;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Adapts the readers and writers of a {@link SnapshotStore} to state machines and transports. */
final class SnapshotStreams {
  private SnapshotStreams() {}

  /** The stream into which the state machine serializes a snapshot. */
  static final class Writing extends OutputStream {
    private final SnapshotWriter writer;

    Writing(SnapshotWriter writer) {
      this.writer = writer;
    }

    @Override
    public void write(int one) {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      writer.write(ByteBuffer.wrap(bytes, offset, length));
    }
  }

  /**
   * Reads a snapshot's contents. Verifies the checksum of each chunk, and the digest of the whole
   * snapshot before it reports the end of the stream.
   */
  static final class Reading extends InputStream {
    private final SnapshotReader reader;
    private @Nullable ByteBuffer chunk = ByteBuffer.allocate(0);

    private final SnapshotStore store;
    private @Nullable IOException failure;

    Reading(SnapshotStore store, SnapshotReader reader) {
      this.store = store;
      this.reader = reader;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      try {
        store.requireOpen();
        while (chunk != null && !chunk.hasRemaining()) {
          chunk = reader.nextChunk();
        }
      } catch (IOException | StorageException e) {
        failure = new IOException(e);
        throw failure;
      }
      if (chunk == null) {
        return -1;
      }
      int taken = Math.min(length, chunk.remaining());
      chunk.get(target, offset, taken);
      return taken;
    }

    /** Repeats a failure, which readers such as {@code Scanner} take for the end of the stream. */
    @Override
    public void close() throws IOException {
      reader.close();
      if (failure != null) {
        throw new IOException("the snapshot was not read completely", failure);
      }
    }
  }

  /** The raw bytes of a snapshot file, for sending to another node. */
  record FileBytes(SnapshotReader reader, long size, Runnable onEnd) implements SnapshotBytes {
    @Override
    public int read(ByteBuffer target, long offset) throws IOException {
      try {
        int read = reader.readFile(target, offset);
        if (offset + read >= size) {
          onEnd.run();
        }
        return read;
      } catch (StorageException e) {
        throw new IOException(e);
      }
    }

    @Override
    public void close() {
      reader.close();
    }
  }

  /** Stores a snapshot that another node is sending. The file is opened on first use. */
  static final class Incoming implements SnapshotSink {
    private final SnapshotStore snapshots;
    private final SnapshotMark mark;
    private @Nullable SnapshotReceiver receiver;

    Incoming(SnapshotStore snapshots, SnapshotMark mark) {
      this.snapshots = snapshots;
      this.mark = mark;
    }

    private SnapshotReceiver receiver() {
      if (receiver == null) {
        receiver = snapshots.receive(mark);
      }
      return receiver;
    }

    @Override
    public long resumeAt() throws IOException {
      try {
        return receiver().wanted();
      } catch (StorageException e) {
        throw new IOException(e);
      }
    }

    @Override
    public void write(ByteBuffer bytes, long offset) throws IOException {
      try {
        receiver().accept(offset, bytes);
      } catch (StorageException e) {
        throw new IOException(e);
      }
    }

    @Override
    public void complete() throws IOException {
      try {
        receiver().finish();
      } catch (StorageException e) {
        throw new IOException(e);
      }
    }

    @Override
    public void abort() {
      if (receiver != null) {
        receiver.close();
      }
    }
  }
}
