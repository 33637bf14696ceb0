package io.quorate.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The modules of this repository and the dependencies that each may have. */
final class Repository {

  /** The root directory of the repository. */
  static final Path ROOT =
      Path.of(System.getProperty("quorate.root", "..")).toAbsolutePath().normalize();

  /** Applications, which no library depends on and which may use every other module. */
  static final Set<String> APPLICATIONS =
      Set.of("cli", "demo", "benchmarks", "docs", "playground", "labs");

  /**
   * The modules that each module may depend on. A new module must be added here or to {@link
   * #APPLICATIONS}.
   */
  static final Map<String, Set<String>> MODULE_DEPENDENCIES =
      Map.ofEntries(
          Map.entry("core", Set.of()),
          Map.entry("testkit", Set.of("core")),
          Map.entry("harness", Set.of()),
          Map.entry("testsupport", Set.of()),
          Map.entry("testsummary", Set.of()),
          Map.entry("raft", Set.of("core")),
          Map.entry("raftsim", Set.of("core", "raft", "testkit")),
          Map.entry("etcd", Set.of("core", "raft")),
          Map.entry("etcdsim", Set.of("core", "raft", "raftsim", "testkit", "etcd", "harness")),
          // The registry uses only etcd's protobuf messages and gRPC stubs.
          Map.entry("registry", Set.of("core", "etcd")),
          Map.entry("registrysoak", Set.of("core", "etcd", "etcdsim", "registry", "harness")),
          Map.entry("resilience", Set.of("core")),
          Map.entry("saga", Set.of("core")),
          Map.entry("sagasim", Set.of("core", "saga", "tcc", "twopc", "testkit")),
          Map.entry("sagasoak", Set.of("core", "saga", "twopc", "raftsim", "harness")),
          Map.entry(
              "spring",
              Set.of("core", "saga", "tcc", "twopc", "registry", "resilience", "testkit")),
          Map.entry("tcc", Set.of("core")),
          Map.entry("twopc", Set.of("core")),
          Map.entry("gateway", Set.of("core", "registry", "resilience")));

  private static final Set<String> JDK_AND_FACADES =
      Set.of(
          "java.",
          "javax.",
          "com.sun.net.httpserver.",
          "org.slf4j.",
          "org.jspecify.",
          "io.opentelemetry.");

  /**
   * The third-party packages that each Quorate package may use. The longest matching prefix
   * applies, and a package without an entry is not checked.
   */
  static final Map<String, Set<String>> LIBRARIES =
      Map.ofEntries(
          Map.entry("io.quorate.core", JDK_AND_FACADES),
          Map.entry(
              "io.quorate.core.tx", union(JDK_AND_FACADES, "com.fasterxml.jackson.annotation.")),
          Map.entry(
              "io.quorate.core.tx.codec",
              union(JDK_AND_FACADES, "com.fasterxml.jackson.", "tools.jackson.")),
          Map.entry(
              "io.quorate.core.tx.remote.grpc",
              union(JDK_AND_FACADES, "io.grpc.", "com.google.common.util.concurrent.")),
          Map.entry(
              "io.quorate.core.internal.jdbc.connection",
              union(JDK_AND_FACADES, "com.zaxxer.hikari.")),
          Map.entry(
              "io.quorate.core.internal.tx.database", union(JDK_AND_FACADES, "com.zaxxer.hikari.")),
          Map.entry("io.quorate.core.internal.grpc", union(JDK_AND_FACADES, "io.grpc.")),
          Map.entry("io.quorate.raft", JDK_AND_FACADES),
          Map.entry("io.quorate.raft.internal.grpc", union(JDK_AND_FACADES, "io.grpc.")),
          Map.entry("io.quorate.raft.transport.grpc", union(JDK_AND_FACADES, "io.grpc.")),
          Map.entry("io.quorate.raftsim", JDK_AND_FACADES),
          Map.entry("io.quorate.etcd", union(JDK_AND_FACADES, "io.grpc.", "com.google.")),
          Map.entry(
              "io.quorate.etcd.process",
              union(
                  JDK_AND_FACADES,
                  "io.grpc.",
                  "com.google.",
                  "io.opentelemetry.",
                  "io.prometheus.")),
          Map.entry("io.quorate.etcd.junit", union(JDK_AND_FACADES, "org.junit.")),
          Map.entry(
              "io.quorate.etcdsim", union(JDK_AND_FACADES, "io.grpc.", "com.google.", "io.etcd.")),
          Map.entry(
              "io.quorate.registry",
              union(
                  JDK_AND_FACADES,
                  "io.grpc.",
                  "com.google.",
                  "io.etcd.",
                  "io.netty.",
                  "org.snakeyaml.")),
          Map.entry("io.quorate.registrysoak", union(JDK_AND_FACADES, "io.grpc.", "com.google.")),
          Map.entry(
              "io.quorate.registry.spring",
              union(JDK_AND_FACADES, "org.springframework.", "reactor.")),
          Map.entry(
              "io.quorate.resilience",
              union(JDK_AND_FACADES, "io.grpc.", "io.github.resilience4j.", "io.micrometer.")),
          Map.entry(
              "io.quorate.gateway",
              union(
                  JDK_AND_FACADES,
                  "io.grpc.",
                  "io.netty.",
                  "io.micrometer.",
                  "com.google.",
                  "com.nimbusds.",
                  "redis.clients.jedis.",
                  "org.apache.commons.pool2.",
                  "org.snakeyaml.")),
          Map.entry("io.quorate.saga", JDK_AND_FACADES),
          Map.entry("io.quorate.sagasim", JDK_AND_FACADES),
          Map.entry(
              "io.quorate.spring",
              union(
                  JDK_AND_FACADES,
                  "org.springframework.",
                  "org.aopalliance.",
                  "com.zaxxer.hikari.",
                  "feign.",
                  "org.hibernate.",
                  "org.reactivestreams.",
                  "reactor.",
                  "io.micrometer.",
                  "jakarta.",
                  "com.fasterxml.jackson.",
                  "tools.jackson.")),
          Map.entry("io.quorate.tcc", JDK_AND_FACADES),
          Map.entry("io.quorate.twopc", JDK_AND_FACADES),
          Map.entry("io.quorate.twopc.jta", union(JDK_AND_FACADES, "jakarta.transaction.")),
          Map.entry(
              "io.quorate.testkit",
              union(JDK_AND_FACADES, "org.junit.", "org.assertj.", "org.opentest4j.")));

  private static final Pattern VERSION =
      Pattern.compile("<artifactId>quorate-parent</artifactId>\\s*<version>([^<]+)</version>");

  private static final Pattern ARTIFACT_ID =
      Pattern.compile("</parent>\\s*<artifactId>([^<]+)</artifactId>");

  private Repository() {}

  /**
   * Returns the sorted relative paths of all Maven modules with sources, excluding the standalone
   * example projects.
   */
  static List<String> modules() {
    return folders(ROOT, 3).stream()
        .filter(dir -> Files.exists(dir.resolve("pom.xml")))
        .filter(dir -> Files.isDirectory(dir.resolve("src")))
        .map(dir -> Source.relative(ROOT, dir))
        .filter(module -> !module.startsWith("examples/"))
        .sorted()
        .toList();
  }

  /** Lists folders down to a depth, except build output, which another build may be changing. */
  private static List<Path> folders(Path parent, int depth) {
    if (depth == 0) {
      return List.of();
    }
    try (Stream<Path> children = Files.list(parent)) {
      return children
          .filter(dir -> Files.isDirectory(dir) && !dir.endsWith("target"))
          .flatMap(dir -> Stream.concat(Stream.of(dir), folders(dir, depth - 1).stream()))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the published modules, which are those listed in the BOM. */
  static List<String> published() {
    String bom = read(ROOT.resolve("tools/bom/pom.xml"));
    return modules().stream()
        .filter(module -> bom.contains("<artifactId>" + artifactId(module) + "</artifactId>"))
        .toList();
  }

  /** Returns the artifact id of a module, which may differ from its folder name. */
  static String artifactId(String module) {
    Matcher id = ARTIFACT_ID.matcher(read(ROOT.resolve(module).resolve("pom.xml")));
    if (!id.find()) {
      throw new IllegalStateException(module + "/pom.xml: no artifactId after the parent");
    }
    return id.group(1);
  }

  /** Returns the folder that contains the README of a published module. */
  static String chapter(String module) {
    return module.equals("etcd/server") ? "etcd" : module;
  }

  /** Returns the project version from the parent POM. */
  static String version() {
    Matcher version = VERSION.matcher(read(ROOT.resolve("pom.xml")));
    if (!version.find()) {
      throw new IllegalStateException("pom.xml: no version");
    }
    return version.group(1);
  }

  /** Reads a file as text. */
  static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(file + ": " + e.getMessage(), e);
    }
  }

  private static Set<String> union(Set<String> set, String... more) {
    return Stream.concat(set.stream(), Stream.of(more)).collect(Collectors.toUnmodifiableSet());
  }
}
