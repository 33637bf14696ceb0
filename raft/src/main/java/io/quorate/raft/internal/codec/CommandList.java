package io.quorate.raft.internal.codec;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import io.quorate.raft.log.Payload;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * Packs state machine commands into the payload of one log batch ({@link Payload.Commands}), and
 * unpacks them. Each command is encoded as a four-byte big-endian length followed by the command's
 * bytes. The number of commands is not part of the buffer; the payload stores it separately.
 * Stateless and thread-safe.
 */
public final class CommandList {
  private CommandList() {}

  /**
   * Copies the commands into one new payload.
   *
   * @param commands at least one command. The remaining bytes of each buffer are copied, without
   *     changing the buffer's position
   * @throws IllegalArgumentException if the list is empty, or the encoded commands total 2 GiB or
   *     more
   */
  public static Payload.Commands pack(List<ByteBuffer> commands) {
    if (commands.isEmpty()) {
      throw new IllegalArgumentException("commands: empty (expected: at least one command)");
    }
    long bytes = 0;
    for (ByteBuffer command : commands) {
      bytes += Integer.BYTES + command.remaining();
    }
    Require.atMost("commands", bytes, Integer.MAX_VALUE, "bytes");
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
   * Returns the commands in order, as read-only slices of the payload rather than copies. Iterating
   * throws {@link CodecException} at the first violation of the format: a length that exceeds the
   * remaining bytes, or a number of commands other than {@code commands.count()}.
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
            "commands", bytes.remaining() + " trailing bytes", "no data after command " + count);
      }
      return returned < count;
    }

    @Override
    public ByteBuffer next() {
      if (!hasNext()) {
        throw new NoSuchElementException("commands: all %d were already read".formatted(count));
      }
      if (bytes.remaining() < Integer.BYTES) {
        throw new CodecException(
            "commands", returned, "%d; the payload is truncated".formatted(count));
      }
      int length = bytes.getInt();
      if (length < 0 || length > bytes.remaining()) {
        throw new CodecException(
            "length", length, "0..%d, the remaining bytes".formatted(bytes.remaining()));
      }
      ByteBuffer command = bytes.slice(bytes.position(), length);
      bytes.position(bytes.position() + length);
      returned++;
      return command;
    }
  }
}
