package io.quorate.raftsim.internal.register;

import io.quorate.raft.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * The key-value state machine that the simulation replicates. Each key identifies a register, which
 * holds a number and a version that every write increments. A command with an expected version is a
 * compare-and-set: it writes only if the register has that version.
 *
 * <p>Commands and results are encoded as follows, where u and i denote unsigned and signed integers
 * of the given number of bits:
 *
 * <pre>
 *   command   operation ID u64 | key u32 | expected version i64, -1 for any | value i64 | padding
 *   result    version i64 | value i64 | written u8
 * </pre>
 */
public final class RegisterMachine implements StateMachine {
  private record Register(long version, long value) {}

  private final LongConsumer applied;
  private TreeMap<Integer, Register> registers = new TreeMap<>();

  /**
   * Creates a state machine in which every register has version 0 and value 0.
   *
   * @param applied receives the operation ID of each command that this state machine applies
   */
  public RegisterMachine(LongConsumer applied) {
    this.applied = applied;
  }

  /** Encodes a write, followed by {@code padding} unused bytes that enlarge its log entry. */
  static byte[] command(long operationId, int key, long expectedVersion, long value, int padding) {
    return ByteBuffer.allocate(3 * Long.BYTES + Integer.BYTES + padding)
        .putLong(operationId)
        .putInt(key)
        .putLong(expectedVersion)
        .putLong(value)
        .array();
  }

  @Override
  public byte[] apply(long index, ByteBuffer command) {
    applied.accept(command.getLong());
    int key = command.getInt();
    long expectedVersion = command.getLong();
    Register old = registers.getOrDefault(key, new Register(0, 0));
    if (expectedVersion >= 0 && expectedVersion != old.version) {
      return result(old, false);
    }
    Register next = new Register(old.version + 1, command.getLong());
    registers.put(key, next);
    return result(next, true);
  }

  /** Returns the version and value of a register, encoded like the result of a command. */
  byte[] read(int key) {
    return result(registers.getOrDefault(key, new Register(0, 0)), false);
  }

  private static byte[] result(Register register, boolean written) {
    return ByteBuffer.allocate(2 * Long.BYTES + 1)
        .putLong(register.version)
        .putLong(register.value)
        .put((byte) (written ? 1 : 0))
        .array();
  }

  @Override
  public View snapshot() {
    TreeMap<Integer, Register> copy = new TreeMap<>(registers);
    return out -> write(copy, out);
  }

  private static void write(Map<Integer, Register> registers, OutputStream target)
      throws IOException {
    DataOutputStream out = new DataOutputStream(target);
    out.writeInt(registers.size());
    for (Map.Entry<Integer, Register> each : registers.entrySet()) {
      out.writeInt(each.getKey());
      out.writeLong(each.getValue().version);
      out.writeLong(each.getValue().value);
    }
    // Pad the snapshot so that the simulated network sends it in several chunks, and a fault can
    // interrupt the transfer partway.
    out.write(new byte[512]);
  }

  @Override
  public void restore(InputStream source) throws IOException {
    DataInputStream in = new DataInputStream(source);
    TreeMap<Integer, Register> restored = new TreeMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      int key = in.readInt();
      restored.put(key, new Register(in.readLong(), in.readLong()));
    }
    registers = restored;
  }
}
