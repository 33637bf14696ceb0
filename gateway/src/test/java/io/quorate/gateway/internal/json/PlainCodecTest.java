package io.quorate.gateway.internal.json;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import io.quorate.gateway.archive.Folder;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * What the short way translates, {@code JsonFormat} translates alike; half of the input is damaged.
 */
class PlainCodecTest {
  private static final int SEEDS = 30_000;
  private static final PlainFields FIELDS = requireNonNull(PlainFields.of(Folder.getDescriptor()));
  private static final JsonSettings SETTINGS = JsonSettings.defaults();
  private static final List<String> TEXTS =
      List.of("", "tea", "a b/c", "茶🍵", "7", "x", "a\"b", "<\n");
  private static final List<Long> NUMBERS =
      List.of(0L, 1L, -1L, 300L, (1L << 31) - 1, -(1L << 31), 1L << 40, Long.MIN_VALUE);

  private static Folder folder(Random random, int depth) {
    Folder.Builder folder = Folder.newBuilder();
    for (int fields = random.nextInt(5); fields > 0; fields--) {
      String text = TEXTS.get(random.nextInt(TEXTS.size()));
      long number = NUMBERS.get(random.nextInt(NUMBERS.size()));
      switch (random.nextInt(depth < 3 ? 12 : 10)) {
        case 0 -> folder.setName(text);
        case 1 -> folder.setAge(number);
        case 2 -> folder.setIsOpen(true);
        case 3 -> folder.setKindValue(random.nextInt(3));
        case 4 -> folder.addTags(text).addTags("t");
        case 5 -> folder.addMarks((int) number);
        case 6, 7 -> folder.setRank((int) number);
        case 8 -> folder.putCounts(text, 1);
        case 9 -> folder.setUser(text);
        case 10 -> folder.setParent(folder(random, depth + 1));
        default -> folder.addChildren(folder(random, depth + 1));
      }
    }
    return folder.build();
  }

  private static ByteString damaged(ByteString whole, Random random) {
    int at = random.nextInt(whole.size() + 1);
    ByteString other =
        switch (random.nextInt(3)) {
          case 0 -> ByteString.copyFrom(new byte[] {(byte) random.nextInt(256)});
          case 1 -> ByteString.copyFromUtf8("" + " 09-.e,:\"{}[]\0".charAt(random.nextInt(14)));
          default -> whole.substring(random.nextInt(at + 1), at);
        };
    return random.nextBoolean()
        ? whole
        : whole
            .substring(0, at)
            .concat(other)
            .concat(whole.substring(Math.min(whole.size(), at + random.nextInt(2))));
  }

  @Test
  void reader_agrees_with_json_format() throws Exception {
    int taken = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      JsonFormat.Printer printer =
          seed % 2 == 0 ? SETTINGS.printer() : JsonFormat.printer().preservingProtoFieldNames();
      ByteString json = damaged(ByteString.copyFromUtf8(printer.print(folder(random, 0))), random);
      Map<String, String> path = seed % 3 == 0 ? Map.of("name", "path") : Map.of();
      byte[] wire = PlainReader.read(FIELDS, path, json);
      if (wire != null) {
        taken++;
        Folder.Builder expected = Folder.newBuilder();
        assertThatCode(
                () -> SETTINGS.parser().merge(StrictJson.check("", json.toStringUtf8()), expected))
            .as("seed %d", seed)
            .doesNotThrowAnyException();
        path.values().forEach(expected::setName);
        assertThat(Folder.parseFrom(wire)).as("seed %d", seed).isEqualTo(expected.build());
      }
    }
    assertThat(taken).isGreaterThan(SEEDS / 5);
  }

  private static boolean isWrittenAlike(ByteString wire, int seed) throws Exception {
    String json = PlainWriter.write(FIELDS, wire.toByteArray());
    if (json != null) {
      assertThat(json)
          .as("seed %d", seed)
          .isEqualTo(SETTINGS.printer().print(Folder.parseFrom(wire)));
    }
    return json != null;
  }

  @Test
  void writer_agrees_with_json_format() throws Exception {
    int taken = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      taken += isWrittenAlike(damaged(folder(random, 0).toByteString(), random), seed) ? 1 : 0;
    }
    assertThat(taken).isGreaterThan(SEEDS / 5);
  }

  @Test
  void every_character_is_written_alike() throws Exception {
    for (int c = 0; c <= Character.MAX_VALUE; c++) {
      assertThat(
              isWrittenAlike(
                  Folder.newBuilder()
                      .setNameBytes(ByteString.copyFromUtf8(Character.toString(c)))
                      .build()
                      .toByteString(),
                  c))
          .isEqualTo(PlainWriter.needsNoEscape(c));
    }
  }
}
