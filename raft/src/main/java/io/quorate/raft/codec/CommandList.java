package io.quorate.raft.codec;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Internal;
import io.quorate.raft.log.Payload;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * Packs many commands into one buffer and unpacks them: each command is its length, four bytes,
 * big-endian, followed by its bytes. This library's runtime encodes {@link Payload.Commands} this
 * way. Stateless and thread-safe.
 *
 * @hidden
 */
@Internal
public final class CommandList {
  private CommandList() {}

  /**
   * Packs commands into one payload; copies each once.
   *
   * @param commands one or more; the remaining bytes of each are copied, their positions stay
   * @throws IllegalArgumentException if there are none, or they have 2 GiB or more together
   */
  public static Payload.Commands pack(List<ByteBuffer> commands) {
    if (commands.isEmpty()) {
      throw new IllegalArgumentException("commands: none (expected: at least one)");
    }
    long bytes = 0;
    for (ByteBuffer command : commands) {
      bytes += Integer.BYTES + command.remaining();
    }
    if (bytes > Integer.MAX_VALUE) {
      throw new IllegalArgumentException(
          "commands: %d bytes (expected: <= %d)".formatted(bytes, Integer.MAX_VALUE));
    }
    ByteBuffer packed = ByteBuffer.allocate((int) bytes);
    for (ByteBuffer command : commands) {
      packed.putInt(command.remaining()).put(command.duplicate());
    }
    return new Payload.Commands(commands.size(), packed.flip());
  }

  /** Packs commands that are given as byte arrays; see {@link #pack}. */
  public static Payload.Commands packArrays(List<byte[]> commands) {
    return pack(commands.stream().map(ByteBuffer::wrap).toList());
  }

  /**
   * The commands in order, each a read-only slice, not a copy. Iterating throws {@link
   * CodecException} at the first violation of the format: a length that exceeds the remaining
   * bytes, or a number of commands other than {@code commands.count()}.
   */
  public static Iterable<ByteBuffer> unpack(Payload.Commands commands) {
    requireNonNull(commands, "commands");
    return () -> new CommandIterator(commands.count(), commands.bytes().slice().asReadOnlyBuffer());
  }

  private static final class CommandIterator implements Iterator<ByteBuffer> {
    private final int count;
    private final ByteBuffer bytes;
    private int returned;

    CommandIterator(int count, ByteBuffer bytes) {
      this.count = count;
      this.bytes = bytes;
    }

    @Override
    public boolean hasNext() {
      if (returned == count && bytes.hasRemaining()) {
        throw new CodecException(
            "commands", bytes.remaining() + " bytes after the last", "none after " + count);
      }
      return returned < count;
    }

    @Override
    public ByteBuffer next() {
      if (!hasNext()) {
        throw new NoSuchElementException("commands: all %d were given".formatted(count));
      }
      if (bytes.remaining() < Integer.BYTES) {
        throw new CodecException(
            "commands", returned, "%d, of which the bytes end early".formatted(count));
      }
      int length = bytes.getInt();
      if (length < 0 || length > bytes.remaining()) {
        throw new CodecException(
            "length", length, "0..%d, what is there".formatted(bytes.remaining()));
      }
      ByteBuffer command = bytes.slice(bytes.position(), length);
      bytes.position(bytes.position() + length);
      returned++;
      return command;
    }
  }
}
