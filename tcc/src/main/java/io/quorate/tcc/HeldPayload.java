package io.quorate.tcc;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The content of a branch's row after its try: all that is needed to cancel the branch without a
 * coordinator.
 *
 * <pre>
 *   magic "TCC1" | length, participant | length, input | length or -1, response
 * </pre>
 *
 * <p>The row is in the participant's barrier (idempotency) table. "Held" refers to a reservation
 * that is neither confirmed nor cancelled yet.
 *
 * @param participant the name of the participant that wrote the row
 * @param response the response of the try, or {@code null} for {@link TryMode#EXTERNAL}
 */
record HeldPayload(String participant, byte[] input, byte @Nullable [] response) {
  private static final int MAGIC = 0x54434331;
  private static final int NO_RESPONSE = -1;

  /** Returns the try's response, or empty if the row was written before an external try ran. */
  Optional<byte[]> storedResponse() {
    return Optional.ofNullable(response);
  }

  byte[] encode() {
    byte[] name = participant.getBytes(StandardCharsets.US_ASCII);
    int responseLength = response == null ? 0 : response.length;
    ByteBuffer out = ByteBuffer.allocate(16 + name.length + input.length + responseLength);
    out.putInt(MAGIC).putInt(name.length).put(name).putInt(input.length).put(input);
    out.putInt(response == null ? NO_RESPONSE : responseLength);
    if (response != null) {
      out.put(response);
    }
    return out.array();
  }

  /** Decodes a row's content. Returns empty if it was not written by a TCC participant. */
  static Optional<HeldPayload> decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    if (bytes.length < 16 || in.getInt() != MAGIC) {
      return Optional.empty();
    }
    try {
      String participant = new String(next(in, in.getInt()), StandardCharsets.US_ASCII);
      byte[] input = next(in, in.getInt());
      int length = in.getInt();
      return Optional.of(
          new HeldPayload(participant, input, length == NO_RESPONSE ? null : next(in, length)));
    } catch (BufferUnderflowException | NegativeArraySizeException foreign) {
      return Optional.empty();
    }
  }

  private static byte[] next(ByteBuffer in, int length) {
    if (length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }
}
