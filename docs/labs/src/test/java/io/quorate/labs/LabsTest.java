package io.quorate.labs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.raft.StateMachine;
import io.quorate.testsupport.Scaled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each lab rejects its program, the plausible wrong repairs and an empty program, and accepts its
 * solution.
 */
@Tag("scaled")
class LabsTest {
  private static final Path ROOT = Path.of(System.getProperty("quorate.root"));
  private static final Path MODULE = ROOT.resolve("docs/labs");

  @TempDir Path folder;

  static Stream<Named<Lab<?>>> labs() {
    return Lab.ALL.stream().map(lab -> Named.of(lab.name(), scaled(lab, 100)));
  }

  private static Lab<?> scaled(Lab<?> lab, int briefSeeds) {
    return lab.withSeeds(Scaled.count(Math.min(briefSeeds, lab.seeds()), lab.seeds()));
  }

  private String run(Lab<?> lab, int exitCode) throws InterruptedException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int code = LabCommand.run(lab, ROOT, folder, 600, new PrintStream(out, true, UTF_8));
    assertThat(code).as(out.toString(UTF_8)).isEqualTo(exitCode);
    return out.toString(UTF_8);
  }

  private void apply(Lab<?> lab, Path patch) throws IOException {
    String source = Files.readString(lab.original(ROOT));
    for (String hunk : Stream.of(Files.readString(patch).split("(?m)^@@.*\n")).skip(1).toList()) {
      assertThat(source).containsOnlyOnce(without('+', hunk));
      source = source.replace(without('+', hunk), without('-', hunk));
    }
    Files.writeString(folder.resolve(lab.program() + ".java"), source);
  }

  private static String without(char sign, String hunk) {
    return hunk.lines()
        .filter(line -> line.charAt(0) != sign)
        .map(line -> line.substring(1) + "\n")
        .collect(joining());
  }

  @ParameterizedTest
  @MethodSource("labs")
  @Tag("integration")
  void the_program_fails_with_a_short_trace_until_its_copy_is_repaired(Lab<?> lab)
      throws Exception {
    String first = run(lab, 1);
    assertThat(first.lines()).hasSizeBetween(8, 20);
    assertThat(first).doesNotContain("Exception", "compile").isEqualTo(run(lab, 1));
    apply(lab, MODULE.resolve("solutions/" + lab.name() + ".patch"));
    assertThat(run(scaled(lab, 2), 0)).contains("PASSED");
  }

  /** The first line of each patch is the diagnosis that it must get. */
  @ParameterizedTest
  @MethodSource("labs")
  @Tag("extended")
  void wrong_repairs_fail(Lab<?> lab) throws Exception {
    List<Path> patches;
    try (Stream<Path> files = Files.list(MODULE.resolve("src/test/resources/repairs"))) {
      patches =
          files
              .filter(file -> file.toFile().getName().startsWith(lab.name() + "-"))
              .sorted()
              .toList();
    }
    assertThat(patches).hasSizeGreaterThanOrEqualTo(2);
    for (Path patch : patches) {
      apply(lab, patch);
      assertThat(run(lab, 1)).contains(Files.readAllLines(patch).getFirst());
    }
  }

  @ParameterizedTest
  @MethodSource("labs")
  @Tag("integration")
  void a_program_that_does_nothing_fails(Lab<?> lab) {
    StateMachine.View empty = out -> {};
    Map<Class<?>, Object> results =
        Map.of(
            int.class,
            Reservations.STOCK,
            String.class,
            "",
            byte[].class,
            new byte[0],
            Optional.class,
            Optional.empty(),
            OptionalInt.class,
            OptionalInt.empty(),
            StateMachine.View.class,
            empty);
    Object idle =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {lab.type()},
            (self, method, arguments) -> results.get(method.getReturnType()));
    assertThatThrownBy(() -> lab.check(() -> idle))
        .isInstanceOf(Trace.Failure.class)
        .hasMessageNotContaining("Exception");
  }

  @ParameterizedTest
  @CsvSource({
    "return payment;, return, does not compile",
    "private final Set, private static final Set, handled: static",
    "new HashSet<>(), null, at Payments.java:",
    "labs.programs;, mine;, expected a public class"
  })
  void compilation_and_setup_errors_are_explained(String before, String after, String explanation)
      throws Exception {
    Lab<?> lab = Lab.ALL.getFirst();
    Files.writeString(
        folder.resolve("Payments.java"),
        Files.readString(lab.original(ROOT)).replace(before, after));
    assertThat(run(lab, 1)).contains(explanation);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "saga | reserved.put(order, 0); | reserved.values().remove(0); reserved.put(order, 0); |"
            + " already been undone",
        "tcc | seats > free | seats >= free | reserve(order-2, 6) -> refused",
        "tcc | refused.add(order); | refused.clear(); refused.add(order); | already been refused",
        "tcc | refused.contains(order) | !refused.isEmpty() | reserve(order-3, 8) -> refused",
        "resilience | BACKOFF_MILLIS = 100 | BACKOFF_MILLIS = 30_000 | at most 4000"
      })
  @Tag("extended")
  void a_spoiled_solution_fails(String name, String before, String after, String explanation)
      throws Exception {
    assertThat(run(editedSolution(name, before, after), 1)).contains(explanation);
  }

  @Test
  @Tag("extended")
  void a_try_after_its_confirm_may_be_refused() throws Exception {
    Lab<?> lab =
        editedSolution(
            "tcc",
            "cancelled.contains(order)",
            "cancelled.contains(order) || confirmed.contains(order)");
    assertThat(run(lab, 0)).contains("PASSED");
  }

  @Test
  @Tag("extended")
  void a_forgotten_refusal_is_shown_by_its_shortest_history() throws Exception {
    assertThat(run(editedSolution("tcc", "refused.add(order);", ""), 1).lines())
        .filteredOn(line -> line.contains(" -> "))
        .containsExactly(
            "  reserve(order-1, 6) -> ok; 4 free and 6 held",
            "  reserve(order-2, 7) -> refused; 4 free and 6 held",
            "  cancel(order-1, 6) -> ok; 10 free and 0 held",
            "  reserve(order-2, 7) -> ok; 3 free and 7 held");
  }

  private Lab<?> editedSolution(String name, String before, String after) throws IOException {
    Lab<?> lab =
        labs()
            .map(Named::getPayload)
            .filter(each -> each.name().equals(name))
            .findFirst()
            .orElseThrow();
    apply(lab, MODULE.resolve("solutions/" + name + ".patch"));
    Path copy = folder.resolve(lab.program() + ".java");
    assertThat(copy).content().contains(before);
    Files.writeString(copy, Files.readString(copy).replace(before, after));
    return lab;
  }
}
