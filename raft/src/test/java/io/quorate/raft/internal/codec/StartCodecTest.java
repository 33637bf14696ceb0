package io.quorate.raft.internal.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.raft.core.StartMessage;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class StartCodecTest {
  private static final String ONE = "0000000000000001";

  private static ByteBuffer bytes(String hex) {
    return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
  }

  @Test
  void messages_round_trip_with_a_stable_encoding() {
    StartMessage started = new StartMessage.Started(1, 2, 3, 4, true, 5);
    StartMessage known = new StartMessage.StartKnown(1, 5, 6, true);
    assertThat(StartCodec.encode(started))
        .isEqualTo(
            bytes(
                "010f0100"
                    + ONE
                    + "0000000000000002000000000000000300000000000000040000000000000005"));
    assertThat(StartCodec.encode(known))
        .isEqualTo(bytes("01100100" + ONE + "00000000000000050000000000000006"));
    for (StartMessage message : new StartMessage[] {started, known}) {
      ByteBuffer encoded = StartCodec.encode(message);
      assertThat(StartCodec.isNext(encoded)).isTrue();
      assertThat(StartCodec.decode(encoded)).isEqualTo(message);
    }
    assertThat(StartCodec.isNext(bytes("010e0000" + ONE))).isFalse();
  }

  @Test
  void malformed_input_is_rejected_with_the_field_name() {
    refused("kind", "01110000" + ONE + ONE + ONE);
    refused("version", "020f0000" + ONE + ONE + ONE + ONE + ONE);
    refused("flag", "010f0200" + ONE + ONE + ONE + ONE + ONE);
    refused("flag", "0110ff00" + ONE + ONE + ONE);
    refused("zero", "010f0001" + ONE + ONE + ONE + ONE + ONE);
    refused("boot", "01100000" + ONE + "ffffffffffffffff" + ONE);
    refused("message", "01100000" + ONE + ONE);
    refused("message", "010f0000" + ONE + ONE + ONE + ONE + ONE + "00");
  }

  private static void refused(String field, String hex) {
    assertThatExceptionOfType(CodecException.class)
        .isThrownBy(() -> StartCodec.decode(bytes(hex)))
        .returns(field, CodecException::field);
  }
}
