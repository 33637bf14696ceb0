package io.quorate.benchmarks.jmh;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The JMH benchmarks of each library module, including those of the libraries it is compared with.
 */
@SuppressWarnings("ImmutableEnumChecker") // The lists are unmodifiable.
public enum JmhModule {
  CORE("forcedAppend1|lazyAppend1", WalBenchmark.class),
  REGISTRY(
      "pick|register|lock",
      RegistryBenchmark.class,
      LargeServiceBenchmark.class,
      RegistryEtcdBenchmark.class),
  RAFT("commit1|commit64|propose|read", RaftBenchmark.class, RaftNodeBenchmark.class),
  SAGA("saga1|compensate1|withoutFsync1", SagaBenchmark.class),
  TCC("confirm1|cancel1", TccBenchmark.class),
  TWOPC("commit1|rollback1", TransactionBenchmark.class),
  RESILIENCE("quorate1|quorateRejected1", PolicyBenchmark.class, RateLimitBenchmark.class),
  GATEWAY("matchPath|jsonToProtobuf|protobufToJson", GatewayBenchmark.class);

  private final String publishedMethods;
  private final List<String> classes;

  JmhModule(String publishedMethods, Class<?>... classes) {
    this.publishedMethods = publishedMethods;
    this.classes = Stream.of(classes).map(Class::getSimpleName).toList();
  }

  /** Returns the module of a benchmark that is named {@code Class.method}, if it has one. */
  public static Optional<JmhModule> of(String benchmark) {
    return Stream.of(values())
        .filter(module -> module.classes.contains(benchmark.split("\\.")[0]))
        .findFirst();
  }

  /** Expands a module's name to a regular expression, and returns any other word unchanged. */
  static String expand(String word) {
    return Stream.of(values())
        .filter(module -> module.toString().equals(word))
        .map(JmhModule::pattern)
        .findFirst()
        .orElse(word);
  }

  /** Returns a regular expression for the benchmarks in the published table. */
  static String published() {
    return Stream.of(values())
        .map(module -> module.pattern() + "(" + module.publishedMethods + ")$")
        .collect(Collectors.joining("|"));
  }

  private String pattern() {
    return "\\.(" + String.join("|", classes) + ")\\.";
  }

  /** Returns the name of the module's directory. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
