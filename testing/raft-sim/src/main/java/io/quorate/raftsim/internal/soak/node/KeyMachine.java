package io.quorate.raftsim.internal.soak.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.raft.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A state machine of numbered registers. Each has a version, which every write increments. A digest
 * covers all commands that were ever applied.
 *
 * <pre>
 *   put KEY VALUE            →  VERSION VALUE true
 *   cas KEY EXPECTED VALUE   →  VERSION VALUE true|false
 * </pre>
 *
 * <p>All are decimal numbers; {@code -} is the value of a register that was never written.
 */
public final class KeyMachine implements StateMachine {
  /** Makes a snapshot larger than a chunk of its transfer. */
  private static final int PADDING_BYTES = 64 << 10;

  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  /**
   * The progress of a state machine.
   *
   * @param index the last command
   * @param digest covers all commands with their indexes and results; at the same index it is equal
   *     on all nodes
   */
  public record Applied(long index, long digest) {}

  private record Register(long version, @Nullable Long value) {
    String encode(boolean written) {
      return String.format(Locale.ROOT, "%d %s %s", version, value == null ? "-" : value, written);
    }
  }

  private static final Register UNWRITTEN = new Register(0, null);

  private TreeMap<Integer, Register> registers = new TreeMap<>();
  private volatile Applied applied = new Applied(0, FNV_OFFSET);
  private final AtomicInteger taken = new AtomicInteger();
  private final AtomicInteger restored = new AtomicInteger();

  /** Creates empty registers. */
  public KeyMachine() {}

  /** Returns the index of the last applied command and the digest. Thread-safe. */
  public Applied applied() {
    return applied;
  }

  /** Returns the number of snapshots taken of this state machine. Thread-safe. */
  public int taken() {
    return taken.get();
  }

  /** Returns the number of snapshots restored, including one restored at startup. Thread-safe. */
  public int restored() {
    return restored.get();
  }

  @Override
  public byte[] apply(long index, ByteBuffer command) {
    String words = US_ASCII.decode(command).toString();
    String result = apply(words.split(" "));
    long digest = applied.digest;
    digest = mixed(digest, index + " " + words + " " + result);
    applied = new Applied(index, digest);
    return result.getBytes(US_ASCII);
  }

  private static long mixed(long digest, String words) {
    long mixed = digest;
    for (int i = 0; i < words.length(); i++) {
      mixed = (mixed ^ words.charAt(i)) * FNV_PRIME;
    }
    return mixed;
  }

  private String apply(String[] words) {
    try {
      int key = Integer.parseInt(words[1]);
      Register old = registers.getOrDefault(key, UNWRITTEN);
      if (words[0].equals("cas") && !words[2].equals(old.value == null ? "-" : "" + old.value)) {
        return old.encode(false);
      }
      Register next = new Register(old.version + 1, Long.parseLong(words[words.length - 1]));
      registers.put(key, next);
      return next.encode(true);
    } catch (NumberFormatException | ArrayIndexOutOfBoundsException e) {
      return "malformed command";
    }
  }

  /**
   * Returns a register's contents in the format of a command's result. Must be called on the state
   * machine's thread.
   */
  public String read(int key) {
    return registers.getOrDefault(key, UNWRITTEN).encode(false);
  }

  @Override
  public View snapshot() {
    TreeMap<Integer, Register> copy = new TreeMap<>(registers);
    Applied upTo = applied;
    taken.incrementAndGet();
    return out -> write(upTo, copy, out);
  }

  private static void write(
      Applied upTo, SortedMap<Integer, Register> registers, OutputStream target)
      throws IOException {
    DataOutputStream out = new DataOutputStream(target);
    out.writeLong(upTo.index);
    out.writeLong(upTo.digest);
    out.writeInt(registers.size());
    for (Map.Entry<Integer, Register> each : registers.entrySet()) {
      Long value = each.getValue().value;
      if (value != null) {
        out.writeInt(each.getKey());
        out.writeLong(each.getValue().version);
        out.writeLong(value);
      }
    }
    out.write(new byte[PADDING_BYTES]);
    out.flush();
  }

  @Override
  public void restore(InputStream source) throws IOException {
    DataInputStream in = new DataInputStream(source);
    Applied upTo = new Applied(in.readLong(), in.readLong());
    TreeMap<Integer, Register> found = new TreeMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      int key = in.readInt();
      found.put(key, new Register(in.readLong(), in.readLong()));
    }
    in.skipNBytes(PADDING_BYTES);
    registers = found;
    restored.incrementAndGet();
    applied = upTo;
  }
}
