package io.quorate.compatibility;

import static java.util.stream.Collectors.joining;

import io.quorate.harness.Command;
import io.quorate.harness.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A copy of {@code ./quorate} that runs its commands on the class path of this test. The original
 * would start a second Maven build, which could replace the jars under test.
 */
record Launcher(Path directory) {
  private static final Pattern MODULE = Pattern.compile("(?m)^ {4}<module>(.+)</module>");

  /**
   * A stub for {@code mvnw}. It only copies the class path file into the module named by {@code
   * -pl}, which is all that the launcher needs from a build.
   */
  private static final String MVNW =
      """
      #!/bin/sh -eu
      while [ "$1" != -pl ]; do shift; done
      cp classpath.txt "$2/target"
      """;

  static Launcher copyTo(Path directory) throws IOException {
    Path root = Path.of(System.getProperty("quorate.root"));
    Files.copy(root.resolve("quorate"), directory.resolve("quorate"));
    Files.copy(root.resolve("pom.xml"), directory.resolve("pom.xml"));
    for (var module :
        MODULE.matcher(Files.readString(root.resolve("pom.xml"))).results().toList()) {
      Path link = Files.createDirectories(directory.resolve(module.group(1))).resolve("src");
      Files.createSymbolicLink(link, root.resolve(directory.relativize(link)));
    }
    // With Quorate's jars first, most commands never open the others.
    String own = Release.current().jars().stream().map(jar -> jar + ":").collect(joining());
    Files.writeString(directory.resolve("classpath.txt"), own + Release.current().classPath());
    Files.setPosixFilePermissions(
        Files.writeString(directory.resolve("mvnw"), MVNW),
        PosixFilePermissions.fromString("rwx------"));
    return new Launcher(directory);
  }

  /** Runs a command line whose words are separated by spaces. */
  Command.Result run(String line) throws IOException {
    // With -Xshare, the launcher skips creating the gateway's class data sharing archive.
    String options = "-Xshare:auto " + String.join(" ", Command.SHORT_LIVED);
    return Command.of(directory.resolve("quorate"), List.of(line.split(" +")))
        .withoutVariables("ETCD")
        .environment(Map.of("JAVA_HOME", System.getProperty("java.home"), "JAVA_OPTS", options))
        .in(directory)
        .run();
  }
}
