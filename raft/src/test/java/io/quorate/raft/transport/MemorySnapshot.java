package io.quorate.raft.transport;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** An in-memory snapshot that can be the source or the sink of a transfer. */
public final class MemorySnapshot {
  /** A hook that lets a test block or fail a write. */
  public interface WriteHook {
    /** Called before the bytes at {@code offset} are stored. */
    void store(long offset) throws IOException;
  }

  private final byte[] stored;
  private volatile int size;

  /** The offsets of the writes, in order. */
  public final List<Long> offsets = new ArrayList<>();

  /** Released when the source is closed. */
  public final CountDownLatch closed = new CountDownLatch(1);

  /** Released when the sink is aborted. */
  public final CountDownLatch aborted = new CountDownLatch(1);

  /** Whether the sink was completed. */
  public volatile boolean completed;

  /** Creates an empty snapshot that can hold {@code capacity} bytes. */
  public MemorySnapshot(int capacity) {
    stored = new byte[capacity];
  }

  /** Returns a snapshot with the given contents. */
  public static MemorySnapshot of(byte[] bytes) {
    MemorySnapshot snapshot = new MemorySnapshot(bytes.length);
    System.arraycopy(bytes, 0, snapshot.stored, 0, bytes.length);
    snapshot.size = bytes.length;
    return snapshot;
  }

  /** Returns a copy of the contents. */
  public byte[] bytes() {
    return Arrays.copyOf(stored, size);
  }

  /** Returns a source from which a transport can send this snapshot. */
  public SnapshotBytes source() {
    return new SnapshotBytes() {
      @Override
      public long size() {
        return size;
      }

      @Override
      public int read(ByteBuffer target, long offset) {
        int length = (int) Math.min(target.remaining(), size - offset);
        target.put(stored, (int) offset, length);
        return length;
      }

      @Override
      public void close() {
        closed.countDown();
      }
    };
  }

  /** Returns a sink that receives into this snapshot, resuming after the bytes already stored. */
  public SnapshotSink sink(WriteHook before) {
    return new SnapshotSink() {
      @Override
      public long resumeAt() {
        return size;
      }

      @Override
      public void write(ByteBuffer bytes, long offset) throws IOException {
        before.store(offset);
        offsets.add(offset);
        int length = bytes.remaining();
        bytes.get(stored, (int) offset, length);
        size = (int) offset + length;
      }

      @Override
      public void complete() {
        completed = true;
      }

      @Override
      public void abort() {
        aborted.countDown();
      }
    };
  }
}
