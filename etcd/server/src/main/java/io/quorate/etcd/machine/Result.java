package io.quorate.etcd.machine;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;

/** Results of commands: a zero and the response, or the number of an {@link EtcdError}. */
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
   * The response.
   *
   * @throws EtcdError.Refused if the command was refused
   */
  public static <T> T read(byte[] result, Parser<T> parser) {
    if (result[0] != 0) {
      throw EtcdError.of(result[0]).refused();
    }
    try {
      return parser.parseFrom(result, 1, result.length - 1);
    } catch (InvalidProtocolBufferException damaged) {
      throw new IllegalStateException("a result cannot be read", damaged);
    }
  }
}
