package io.quorate.etcd.internal.machine;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;

/**
 * Encodes the result of a command: either a zero byte followed by the protobuf response, or a
 * single byte that identifies an {@link EtcdError}.
 */
public final class Result {
  private Result() {}

  static byte[] of(MessageLite response) {
    byte[] bytes = new byte[1 + response.getSerializedSize()];
    Command.write(response, bytes, 1);
    return bytes;
  }

  static byte[] refused(EtcdError why) {
    return new byte[] {(byte) why.number()};
  }

  /**
   * Decodes the response in a result.
   *
   * @throws EtcdError.Refused if the command was rejected
   */
  public static <T> T read(byte[] result, Parser<T> parser) {
    if (result[0] != 0) {
      throw EtcdError.of(result[0]).refused();
    }
    try {
      return parser.parseFrom(result, 1, result.length - 1);
    } catch (InvalidProtocolBufferException damaged) {
      throw new IllegalStateException(
          "the result of a command is corrupt and cannot be parsed", damaged);
    }
  }
}
