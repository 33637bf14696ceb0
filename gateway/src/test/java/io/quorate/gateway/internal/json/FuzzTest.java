package io.quorate.gateway.internal.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.Jazzer;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.gateway.types.Sample;
import io.quorate.testkit.seed.SeededRandom;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/**
 * Coverage-guided fuzzing with Jazzer, in a JVM of its own because it instruments classes and ends
 * its process. The first byte of an input chooses the options. A failing input stays in the
 * temporary directory that the failure names.
 */
@Timeout(3_600)
class FuzzTest {
  private static final int RUNS = Integer.getInteger("quorate.fuzz.runs", 300_000);
  private static final int CORPUS = 100;
  private static final List<Oracle> ORACLES = IntStream.range(0, 8).mapToObj(Oracle::new).toList();

  /** JSON is rejected with a typed error, or gives a valid message that survives a round trip. */
  public static final class JsonTarget {
    private JsonTarget() {}

    /** Checks one input. */
    public static void fuzzerTestOneInput(byte[] input) throws IOException {
      if (input.length < 2) {
        return;
      }
      Oracle oracle = ORACLES.get(input[0] & 1);
      byte[] wire;
      try {
        wire = oracle.read(ByteString.copyFrom(input, 1, input.length - 1));
      } catch (InvalidRequestException rejected) {
        return;
      }
      CodedInputStream in = CodedInputStream.newInstance(wire);
      in.setRecursionLimit(300);
      assertThat(Sample.parseFrom(in).isInitialized()).isTrue();
      String json = oracle.write(ByteString.copyFrom(wire));
      String again = oracle.write(ByteString.copyFrom(oracle.read(ByteString.copyFromUtf8(json))));
      // The JSON form of a field mask loses underscores that no letter follows.
      if (!json.contains("FieldMask")) {
        assertThat(again).isEqualTo(json);
      }
    }
  }

  /** Bytes are rejected with a typed error, or give well-formed JSON. */
  public static final class WireTarget {
    private WireTarget() {}

    /** Checks one input. */
    public static void fuzzerTestOneInput(byte[] input) {
      if (input.length == 0) {
        return;
      }
      String json;
      try {
        json = ORACLES.get(input[0] & 6).write(ByteString.copyFrom(input, 1, input.length - 1));
      } catch (InvalidProtocolBufferException rejected) {
        return;
      }
      assertThat(JsonMapper.shared().readTree(json).isObject()).isTrue();
    }
  }

  private static byte[] input(int seed, boolean isJson) throws IOException {
    Sample message = new RandomMessages(new SeededRandom(seed)).sample();
    ByteString content =
        isJson
            ? ByteString.copyFromUtf8(ORACLES.getFirst().printer.print(message))
            : message.toByteString();
    return ByteString.copyFrom(new byte[] {(byte) seed}).concat(content).toByteArray();
  }

  @Test
  void corpus_passes_both_targets() throws IOException {
    for (int seed = 1; seed <= CORPUS; seed++) {
      JsonTarget.fuzzerTestOneInput(input(seed, true));
      WireTarget.fuzzerTestOneInput(input(seed, false));
    }
  }

  @Test
  @Tag("long")
  void json_parser_survives_fuzzing(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
      throws Exception {
    fuzz(JsonTarget.class, true, folder);
  }

  @Test
  @Tag("long")
  void wire_reader_survives_fuzzing(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
      throws Exception {
    fuzz(WireTarget.class, false, folder);
  }

  private static void fuzz(Class<?> target, boolean isJson, Path folder) throws Exception {
    Path corpus = Files.createDirectory(folder.resolve("corpus"));
    for (int seed = 1; seed <= CORPUS; seed++) {
      Files.write(corpus.resolve("seed-" + seed), input(seed, isJson));
    }
    Path log = folder.resolve("jazzer.log");
    Process jazzer =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:+EnableDynamicAgentLoading",
                "-cp",
                System.getProperty("java.class.path"),
                Jazzer.class.getName(),
                "--target_class=" + target.getName(),
                "--instrumentation_includes=io.quorate.gateway.internal.json.**",
                "--custom_hook_includes=io.quorate.gateway.internal.json.**",
                "--reproducer_path=" + folder,
                "-artifact_prefix=" + folder + "/",
                "-seed=1",
                "-max_len=4096",
                "-runs=" + RUNS,
                corpus.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      int exit = jazzer.waitFor();
      String output = Files.readString(log, StandardCharsets.ISO_8859_1);
      String end = output.substring(Math.max(0, output.length() - 4_000));
      assertThat(exit).as("%s%n%s", folder, end).isZero();
      assertThat(end).contains("Done " + RUNS + " runs");
    } finally {
      jazzer.destroyForcibly();
    }
  }
}
