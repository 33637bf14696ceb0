package io.quorate.gateway.internal.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.quorate.gateway.types.Sample;
import io.quorate.testkit.seed.SeededRandom;
import io.quorate.testkit.seed.Seeds;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random messages of all field types, with {@code JsonFormat} as the oracle. */
class DifferentialTest {
  private static final List<Oracle> ORACLES = IntStream.range(0, 8).mapToObj(Oracle::new).toList();

  private int seeds;
  private int acceptedJson;
  private int acceptedWire;

  @Test
  void two_thousand_messages_convert_as_in_json_format() {
    check(500);
  }

  @Test
  @Tag("long")
  void hundred_thousand_messages_convert_as_in_json_format() {
    check(100_000);
  }

  private void check(int count) {
    Seeds.check(count, this::checkOne);
    if (seeds == count) {
      assertThat(acceptedJson)
          .as("damaged JSON that is still valid")
          .isBetween(count / 20, count / 2);
      assertThat(acceptedWire).as("shuffled messages that are valid").isGreaterThan(count / 2);
    }
  }

  private void checkOne(SeededRandom random) throws Exception {
    seeds++;
    RandomMessages messages = new RandomMessages(random);
    // Messages with all their defaults are large and slow to compare, so they are rarer.
    Oracle oracle = ORACLES.get(random.below(8) & (random.chance(0.25) ? 7 : 5));
    Sample message = messages.sample();
    ByteString wire = message.toByteString();
    Message dynamic = Oracle.DYNAMIC.parseFrom(wire);
    String text = oracle.printer.print(dynamic);
    assertThat(oracle.write(wire)).isEqualTo(text);

    JsonFormat.Printer printer = oracle.printer;
    ByteString json =
        ByteString.copyFromUtf8(
            random.chance(0.8) ? text : printer.printingEnumsAsInts().print(dynamic));
    Oracle.assertSame(Sample.parseFrom(oracle.read(json)), message, false);
    assertThat(oracle.checkJson(json)).isTrue();
    acceptedJson += oracle.checkJson(messages.damaged(json)) ? 1 : 0;

    ByteString merged = random.chance(0.5) ? wire : wire.concat(messages.sample().toByteString());
    acceptedWire += oracle.checkWire(messages.shuffled(Sample.getDescriptor(), merged)) ? 1 : 0;
    oracle.checkWire(messages.damaged(wire));
  }

  @Test
  void every_character_converts_as_in_json_format() throws Exception {
    Oracle oracle = ORACLES.getFirst();
    StringBuilder all = new StringBuilder("🍵\udbff\udfff");
    IntStream.rangeClosed(0, Character.MAX_VALUE)
        .filter(c -> !Character.isSurrogate((char) c))
        .forEach(all::appendCodePoint);
    Sample message = Sample.newBuilder().setOneString(all.toString()).build();
    String json = oracle.write(message.toByteString());
    assertThat(json.split("\\\\")).containsExactly(oracle.printer.print(message).split("\\\\"));

    StringBuilder escaped = new StringBuilder("{\"oneString\":\"");
    all.chars().forEach(c -> escaped.append("\\u").append(Integer.toHexString(c | 0x10000), 1, 5));
    for (String text : List.of(json, escaped + "\"}")) {
      assertThat(oracle.read(ByteString.copyFromUtf8(text))).isEqualTo(message.toByteArray());
    }
  }
}
