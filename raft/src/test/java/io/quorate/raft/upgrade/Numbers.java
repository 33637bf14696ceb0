package io.quorate.raft.upgrade;

import io.quorate.raft.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.BitSet;

/**
 * A replicated set of numbers. Each number is proposed only once, so a duplicate reveals a command
 * that was applied twice.
 */
final class Numbers implements StateMachine {
  /** Makes a snapshot larger than one chunk of its transfer. */
  static final int PADDING_BYTES = 64 << 10;

  private BitSet all = new BitSet();
  private long twice;
  private int restored;

  @Override
  public synchronized byte[] apply(long index, ByteBuffer command) {
    int number = command.getInt();
    if (all.get(number)) {
      twice++;
    }
    all.set(number);
    return new byte[0];
  }

  @Override
  public synchronized View snapshot() {
    byte[] now = all.toByteArray();
    long twiceNow = twice;
    return out -> {
      out.write(ByteBuffer.allocate(Long.BYTES).putLong(twiceNow).array());
      out.write(new byte[PADDING_BYTES]);
      out.write(now);
    };
  }

  @Override
  public void restore(InputStream in) throws IOException {
    long twiceThen = ByteBuffer.wrap(in.readNBytes(Long.BYTES)).getLong();
    in.skipNBytes(PADDING_BYTES);
    BitSet then = BitSet.valueOf(in.readAllBytes());
    synchronized (this) {
      all = then;
      twice = twiceThen;
      restored++;
    }
  }

  synchronized boolean has(int number) {
    return all.get(number);
  }

  /** Returns the number of duplicates, followed by the numbers as a bit set. */
  synchronized ByteBuffer contents() {
    byte[] bits = all.toByteArray();
    return ByteBuffer.allocate(bits.length + Long.BYTES).putLong(twice).put(bits).flip();
  }

  /** How many snapshots were restored, the one at the start included. */
  synchronized int restored() {
    return restored;
  }
}
