package io.quorate.etcd.internal.server;

import io.quorate.raft.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * The format of a backup file: the state, zero-padded to a multiple of 512 bytes, followed by its
 * SHA-256. {@code etcdctl} accepts only files of such a length. The contents are not compatible
 * with etcd's own snapshots.
 *
 * <pre>
 *   "QUORATE1" | state… | zeros | SHA-256 of all that 32
 * </pre>
 */
public final class SnapshotFormat {
  private static final long MAGIC = 0x51554f5241544531L;
  private static final int PAGE_BYTES = 512;

  /** The size of the hash at the end. */
  public static final int HASH_BYTES = 32;

  private SnapshotFormat() {}

  /** Returns a new SHA-256 digest, the checksum algorithm of the file. */
  public static MessageDigest digest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e); // Every Java platform must support this algorithm.
    }
  }

  /** Returns the size of the snapshot file for a state. */
  static long bytes(StateMachine.View state) throws IOException {
    Counter counter = new Counter();
    state.writeTo(counter);
    long bytes = Long.BYTES + counter.bytes;
    return bytes + padding(bytes) + HASH_BYTES;
  }

  private static int padding(long bytes) {
    return (int) (-bytes & (PAGE_BYTES - 1));
  }

  static void write(StateMachine.View state, OutputStream out) throws IOException {
    DigestOutputStream hashed = new DigestOutputStream(out, digest());
    DataOutputStream data = new DataOutputStream(hashed);
    data.writeLong(MAGIC);
    Counter counter = new Counter();
    state.writeTo(new Tee(data, counter));
    data.write(new byte[padding(Long.BYTES + counter.bytes)]);
    out.write(hashed.getMessageDigest().digest());
  }

  /**
   * Checks the magic number and returns the stream positioned for {@link StateMachine#restore}. The
   * caller must have verified the checksum.
   */
  public static InputStream state(InputStream file) throws IOException {
    if (new DataInputStream(file).readLong() != MAGIC) {
      throw new IOException(
          "not a snapshot of quorate-etcd: snapshots written by etcd itself use a different"
              + " format");
    }
    return file;
  }

  private static final class Counter extends OutputStream {
    long bytes;

    @Override
    public void write(int one) {
      bytes++;
    }

    @Override
    public void write(byte[] source, int offset, int length) {
      bytes += length;
    }
  }

  private static final class Tee extends OutputStream {
    private final OutputStream first;
    private final OutputStream second;

    Tee(OutputStream first, OutputStream second) {
      this.first = first;
      this.second = second;
    }

    @Override
    public void write(int one) throws IOException {
      first.write(one);
      second.write(one);
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
      first.write(source, offset, length);
      second.write(source, offset, length);
    }
  }
}
