package io.quorate.raft.internal.codec;

import static java.util.Objects.requireNonNull;

import io.quorate.raft.core.Message;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.Payload;
import java.nio.ByteBuffer;

/**
 * Encodes and decodes a {@link Message}. Format version 1, all numbers big-endian:
 *
 * <pre>
 *   offset  bytes
 *        0      1  version, 1
 *        1      1  kind, 1..14: the order in which {@link Message} lists them
 *        2      1  1 for granted or transfer, else 0
 *        3      1  zero
 *        4      8  term, >= 0
 *       12      .  the other fields in the order of the record, 8 bytes each; a priority has 4
 * </pre>
 *
 * <p>The batches of an {@link Message.Append} come last, after {@code boot}: their number in 4
 * bytes, then each in the format of {@link BatchCodec}. The mark of an {@link
 * Message.InstallSnapshot} is its index, its term and, after {@code boot}, a {@link MembershipCodec
 * membership}. A message has exactly one encoding, and {@code decode} accepts nothing else. There
 * is no checksum: the transport has one.
 *
 * <p><b>Copies.</b> {@link #encode(Message, ByteBuffer, Parts)} writes the small fields into a
 * buffer and passes the commands of batches on without copying them. {@link #decode} returns
 * commands as slices of the source, so a decoded message keeps its whole source buffer in memory.
 *
 * <p><b>Malicious input.</b> Decoding allocates at most a small multiple of the source's size,
 * whatever the source contains. Stateless and thread-safe.
 */
public final class MessageCodec {
  /** The version that is written, and the only one that is read. */
  public static final int VERSION = 1;

  /** The size of the smallest message in bytes. */
  public static final int BYTES_MIN = 12;

  private MessageCodec() {}

  /** Receives the parts of a message that are not copied. */
  @FunctionalInterface
  public interface Parts {
    /**
     * Receives commands, which follow the bytes that were written to the buffer of small fields so
     * far.
     *
     * @param bytes a view of a batch's commands; the contents must not be changed
     */
    void part(ByteBuffer bytes);
  }

  /** The encoded size of a message in bytes. */
  public static int encodedBytes(Message message) {
    long bytes = smallBytes(message);
    if (message instanceof Message.Append append) {
      for (EntryBatch batch : append.batches()) {
        if (batch.payload() instanceof Payload.Commands commands) {
          bytes += commands.bytes().remaining();
        }
      }
    }
    return Math.toIntExact(bytes);
  }

  /** The encoded size of a message without the commands of its batches, in bytes. */
  public static int smallBytes(Message message) {
    return switch (message) {
      case Message.PreVote m -> BYTES_MIN + 2 * Long.BYTES;
      case Message.PreVoteReply m -> BYTES_MIN;
      case Message.RequestVote m -> BYTES_MIN + 2 * Long.BYTES;
      case Message.VoteReply m -> BYTES_MIN;
      case Message.Append m -> MessageFields.APPEND_BYTES + smallBytes(m.batches());
      case Message.AppendAck m -> BYTES_MIN + 3 * Long.BYTES;
      case Message.AppendReject m -> BYTES_MIN + 4 * Long.BYTES;
      case Message.Heartbeat m -> BYTES_MIN + Long.BYTES + Integer.BYTES;
      case Message.HeartbeatAck m -> BYTES_MIN + Long.BYTES + Integer.BYTES;
      case Message.TermIsOver m -> BYTES_MIN;
      case Message.InstallSnapshot m ->
          BYTES_MIN + 3 * Long.BYTES + MembershipCodec.encodedBytes(m.mark().membership());
      case Message.TimeoutNow m -> BYTES_MIN;
      case Message.ReadIndex m -> BYTES_MIN + Long.BYTES;
      case Message.ReadIndexReply m -> BYTES_MIN + 2 * Long.BYTES;
    };
  }

  private static int smallBytes(Iterable<EntryBatch> batches) {
    int bytes = 0;
    for (EntryBatch batch : batches) {
      bytes += BatchCodec.HEADER_BYTES;
      if (batch.payload() instanceof Payload.Configuration configuration) {
        bytes += MembershipCodec.encodedBytes(configuration.membership());
      }
    }
    return bytes;
  }

  /**
   * Writes a message, without copying the commands of its batches.
   *
   * @param small receives everything but the commands, from its position on; in big-endian order
   * @param parts receives the commands of each batch, when the fields before them have been written
   * @throws java.nio.BufferOverflowException if fewer than {@link #smallBytes} remain
   */
  public static void encode(Message message, ByteBuffer small, Parts parts) {
    requireNonNull(parts, "parts");
    MessageFields.put(message, small);
    if (message instanceof Message.Append append) {
      for (EntryBatch batch : append.batches()) {
        BatchCodec.header(batch, small);
        switch (batch.payload()) {
          case Payload.Commands commands -> parts.part(commands.bytes().slice());
          case Payload.NewTerm none -> {}
          case Payload.Configuration configuration ->
              MembershipCodec.encode(configuration.membership(), small);
        }
      }
    }
  }

  /**
   * Writes a whole message, copying its commands once.
   *
   * @param target in big-endian order
   * @throws java.nio.BufferOverflowException if fewer than {@link #encodedBytes} remain
   */
  public static void encode(Message message, ByteBuffer target) {
    encode(message, target, target::put);
  }

  /**
   * Reads one message, which must fill the buffer, and moves the position to the limit. If this
   * throws, the position has not moved.
   *
   * @param source must not be changed afterwards: commands are slices of it
   * @throws CodecException if it is not exactly one message
   */
  public static Message decode(ByteBuffer source) {
    // A slice is always big-endian, whatever the byte order of the source.
    ByteBuffer bytes = source.slice();
    Message message = MessageFields.read(bytes);
    if (bytes.hasRemaining()) {
      throw new CodecException("message", bytes.remaining() + " more bytes", "no trailing bytes");
    }
    source.position(source.limit());
    return message;
  }
}
