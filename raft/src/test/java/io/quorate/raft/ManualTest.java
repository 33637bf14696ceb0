package io.quorate.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.harness.Installed;
import io.quorate.harness.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the operations manual as they are printed, on processes under load. */
@EnabledOnOs(OS.LINUX)
@Tag("long")
final class ManualTest {
  private static final Pattern PART = Pattern.compile("(?ms)^#+ ([^\\n]+)$|^```sh\\n(.*?)^```$");
  private static final int NODES = 11;

  @TempDir Path directory;

  private static String script() throws IOException {
    StringBuilder script =
        new StringBuilder(Files.readString(Path.of("src/test/resources/manual.sh")));
    Matcher part = PART.matcher(Files.readString(Path.of("../docs/operations/raft.md")));
    String heading = "";
    while (part.find()) {
      if (part.group(1) != null) {
        heading = part.group(1);
      } else {
        script.append("before '" + heading + "'\n" + part.group(2) + "after\n");
      }
    }
    return script.append("./quorate raft members \"${NODE[7]}\" >members\n").toString();
  }

  private static List<String> addresses() {
    return Ports.reserve(NODES).stream().map(port -> "127.0.0.1:" + port).toList();
  }

  /** Packs the class path into jars, because class data sharing does not support directories. */
  private String classPathOfJars() {
    List<String> jars = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(":", -1)) {
      if (!entry.isEmpty() && Files.isDirectory(Path.of(entry))) {
        String jar = directory.resolve(jars.size() + ".jar").toString();
        ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
        assertThat(tool.run(System.out, System.err, "c0f", jar, "-C", entry, ".")).isZero();
        jars.add(jar);
      } else {
        jars.add(entry);
      }
    }
    return String.join(":", jars);
  }

  @Test
  @Timeout(1300)
  void every_procedure_works_without_undocumented_data_loss() throws Exception {
    assertThat(Installed.command("openssl", "version").runSuccessfully())
        .containsPattern("^OpenSSL [3-9]");
    Files.writeString(directory.resolve("manual"), script());
    Path output = directory.resolve("output");
    try (ChildProcess shell =
        Command.of("bash", "manual", addresses())
            .in(directory)
            .environment(
                Map.of("JAVA", Command.javaProgram().toString(), "CLASSPATH", classPathOfJars()))
            .redirectTo(output)
            .start()) {
      assertThat(shell.awaitExit(Duration.ofMinutes(20)) ? shell.awaitExit() : -1)
          .as("%s%s", Files.readString(output), logs())
          .isZero();
    }
    System.out.println(Files.readString(output));
    assertThat(Files.readString(output))
        .contains(
            "1 of 3 voters unreachable for",
            "the next failure stops this group",
            "Certificate will not expire",
            "node 7 has a full disk",
            "2 of 3 voters unreachable");
    assertThat(directory.resolve("backup/snapshots-0").toFile().list()).hasSize(2);
    assertThat(Files.readAllLines(directory.resolve("members")))
        .map(row -> row.replaceAll(" +\\S+ +", " "))
        .containsExactly("NODE KIND", "7 voter", "10 voter", "11 voter");
    check(Files.readString(directory.resolve("acks")));
  }

  /**
   * Returns the nodes' logs for a failure message, since the temporary directory is deleted after
   * the test.
   */
  private String logs() throws IOException {
    StringBuilder logs = new StringBuilder();
    for (int node = 1; node <= NODES; node++) {
      Path log = directory.resolve("log-" + node);
      if (Files.exists(log)) {
        logs.append("# node ").append(node).append('\n').append(Files.readString(log));
      }
    }
    return logs.toString();
  }

  /** Checks that no total was acknowledged twice, which would reveal a lost write. */
  private static void check(String acks) {
    TreeSet<Long> sums = new TreeSet<>();
    long lastMillis = Long.MAX_VALUE;
    boolean isBackedUp = false;
    for (String part : acks.substring(2).split("# ", -1)) {
      List<String> lines = part.lines().toList();
      isBackedUp |= lines.getFirst().startsWith("Back up");
      long pause = 0;
      for (String line : lines.subList(1, lines.size())) {
        long[] ack = Stream.of(line.split(" ", -1)).mapToLong(Long::parseLong).toArray();
        assertThat(isBackedUp ? !sums.contains(ack[0]) : sums.add(ack[0]))
            .as("%s: %s is new", lines.getFirst(), ack[0])
            .isTrue();
        pause = Math.max(pause, ack[1] - lastMillis);
        lastMillis = ack[1];
      }
      System.out.printf(
          "%s: %d writes, longest pause %d ms%n", lines.getFirst(), lines.size() - 1, pause);
    }
    assertThat(sums).hasSizeGreaterThan(90);
  }
}
