package io.quorate.core.tx.machine;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import io.quorate.core.tx.log.LogRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the protocol of a transaction. It is encoded at the start of the {@code BEGIN}
 * record's body: the family and the definition name, each preceded by a one-byte length, and then
 * the version as four big-endian bytes.
 *
 * @param family {@code saga}, {@code tcc} or {@code twopc}
 * @param name the definition's name, unique within the family
 * @param version the definition's version; at least 1
 */
public record ProtocolId(String family, String name, int version) {

  /** The maximum length of a family or definition name, in UTF-8 bytes. */
  public static final int NAME_BYTES_MAX = 100;

  public ProtocolId {
    requireName("family", family);
    requireName("name", name);
    Require.atLeast("version", version, 1);
  }

  private static void requireName(String field, String value) {
    requireNonNull(value, field);
    int bytes = value.getBytes(StandardCharsets.UTF_8).length;
    if (value.isBlank() || bytes > NAME_BYTES_MAX) {
      throw new IllegalArgumentException(
          "%s: \"%s\" (%d bytes; expected: 1..%d, not blank)"
              .formatted(field, value, bytes, NAME_BYTES_MAX));
    }
  }

  /** Returns the encoding with which a {@code BEGIN} body starts. */
  public byte[] encode() {
    byte[] f = family.getBytes(StandardCharsets.UTF_8);
    byte[] n = name.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(f.length + n.length + 6)
        .put((byte) f.length)
        .put(f)
        .put((byte) n.length)
        .put(n)
        .putInt(version)
        .array();
  }

  /** Decodes an ID from {@code body} and advances the buffer's position past it. */
  public static ProtocolId decode(ByteBuffer body) {
    String family = shortString(body);
    String name = shortString(body);
    return new ProtocolId(family, name, body.getInt());
  }

  private static String shortString(ByteBuffer body) {
    byte[] bytes = new byte[body.get()];
    body.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /**
   * Returns the protocol ID stored in a {@code BEGIN} record.
   *
   * @throws IllegalArgumentException if the record is of another kind
   */
  public static ProtocolId of(LogRecord begin) {
    if (begin.kind() != LogRecord.Kind.BEGIN) {
      throw new IllegalArgumentException("kind: " + begin.kind() + " (expected: BEGIN)");
    }
    return decode(ByteBuffer.wrap(begin.body()));
  }

  // equals and hashCode are written out for speed: those that a record generates use method
  // handles, which are slow until the JIT compiler has compiled them.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ProtocolId that
        && version == that.version
        && name.equals(that.name)
        && family.equals(that.family);
  }

  @Override
  public int hashCode() {
    return (family.hashCode() * 31 + name.hashCode()) * 31 + version;
  }

  @Override
  public String toString() {
    return family + ":" + name + " v" + version;
  }
}
