package io.quorate.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the operations manual as they are printed, on processes under load. */
@EnabledOnOs(OS.LINUX)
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
    return script.toString();
  }

  /** Ports below those that the kernel gives out by itself. */
  private static List<String> addresses() {
    return IntStream.range(21_000 + (int) (ProcessHandle.current().pid() % 10_000), 32_000)
        .filter(ManualTest::isFree)
        .limit(NODES)
        .mapToObj(port -> "127.0.0.1:" + port)
        .toList();
  }

  /** The JVM archives classes from jars only. */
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

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port)) {
      return socket.isBound();
    } catch (IOException taken) {
      return false;
    }
  }

  @Test
  @Timeout(1300)
  void every_procedure_works_and_loses_nothing_that_it_does_not_say() throws Exception {
    assumeTrue(
        new ProcessBuilder("bash", "-c", "[[ $(openssl version) = 'OpenSSL '[3-9]* ]]")
                .start()
                .waitFor()
            == 0,
        "OpenSSL 3 is not installed");
    Files.writeString(directory.resolve("manual"), script());
    Path output = directory.resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder(
                Stream.concat(Stream.of("bash", "manual"), addresses().stream()).toList())
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder
        .environment()
        .put("JAVA", Path.of(System.getProperty("java.home"), "bin", "java").toString());
    builder.environment().put("CLASSPATH", classPathOfJars());
    Process shell = builder.start();
    try {
      assertThat(shell.waitFor(20, TimeUnit.MINUTES) ? shell.exitValue() : -1)
          .as("%s%s", Files.readString(output), logs())
          .isZero();
    } finally {
      shell.destroy();
    }

    System.out.println(Files.readString(output));
    assertThat(Files.readString(output))
        .contains(
            "1 of 3 voters unreachable for",
            "the next failure stops this group",
            "node 7 has a full disk",
            "2 of 3 voters unreachable");
    check(Files.readString(directory.resolve("acks")));
  }

  /** What the nodes have logged: the directory is gone when somebody reads of a failure. */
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

  /** If an acknowledged command were lost, its sum would be told a second time. */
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
