package io.quorate.spring;

import io.quorate.spring.FailedCalls.Check;
import io.quorate.spring.FailedCalls.Client;
import io.quorate.spring.FailedCalls.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The two tables under "Error handling" in the saga reference, read as a user would read them.
 *
 * @param cells the rows of both tables, each without its heading
 */
record FailedCallTables(List<List<List<String>>> cells) {
  static final String NOT_APPLICABLE = "–";

  private static final Pattern COMMA = Pattern.compile(", ");
  private static final Pattern ARROW = Pattern.compile(" → ");
  private static final Pattern OTHERWISE = Pattern.compile(" with `RestClient`, otherwise ");

  /** Reads the first two tables after a heading of a page in {@code docs/reference}. */
  static FailedCallTables read(String page, String heading) throws IOException {
    String text = Files.readString(Path.of("../../docs/reference", page));
    return new FailedCallTables(parse(text.substring(text.indexOf(heading + "\n"))));
  }

  /** Returns a copy whose first table also has the further rows to which the page links. */
  FailedCallTables withRareFailures() throws IOException {
    String text = Files.readString(Path.of("src/test/resources/rare-failed-calls.txt"));
    List<List<String>> rows = new ArrayList<>(classes());
    rows.addAll(parse(text).getFirst());
    return new FailedCallTables(List.of(rows, cells.getLast()));
  }

  private static List<List<List<String>>> parse(String text) {
    return Arrays.stream(text.split("\n\n", -1))
        .filter(paragraph -> paragraph.startsWith("|"))
        .limit(2)
        .map(table -> table.lines().skip(2).map(FailedCallTables::split).toList())
        .toList();
  }

  private static List<String> split(String row) {
    return List.of(row.substring(2, row.length() - 2).split(" \\| ", -1));
  }

  List<List<String>> classes() {
    return cells.getFirst();
  }

  /** Returns a copy in which one cell differs. */
  FailedCallTables with(int table, int row, int column, String value) {
    var tables = new ArrayList<>(cells);
    var rows = new ArrayList<>(tables.get(table));
    var changed = new ArrayList<>(rows.get(row));
    changed.set(column, value);
    rows.set(row, changed);
    tables.set(table, rows);
    return new FailedCallTables(tables);
  }

  /** Returns the class of a failure, or {@link #NOT_APPLICABLE} if the first table has none. */
  String classify(String failure, Client client, Check check) {
    int column =
        switch (client) {
          case HTTP_PARTICIPANT -> 2;
          case REST_CLIENT, REST_TEMPLATE, WEB_CLIENT, FEIGN -> 3;
          case GRPC -> 4;
        };
    String cell =
        find(classes(), failure::equals, check).map(row -> row.get(column)).orElse(NOT_APPLICABLE);
    String[] cases = OTHERWISE.split(cell, -1);
    return cases[client == Client.REST_CLIENT ? 0 : cases.length - 1];
  }

  /** Returns the options that run out and the ending, or nothing if the second table is silent. */
  List<String> predict(String failureClass, Check check, Kind kind) {
    return find(cells.getLast(), name -> words(name).contains(failureClass), check)
        .map(row -> List.of(ARROW.split(row.get(2 + kind.ordinal()).replace("`", ""), -1)))
        .orElse(List.of());
  }

  private static Optional<List<String>> find(
      List<List<String>> table, Predicate<String> isSubject, Check check) {
    return table.stream()
        .filter(row -> isSubject.test(row.getFirst()))
        .filter(row -> words(row.get(1)).stream().anyMatch(step -> covers(step, check)))
        .findFirst();
  }

  private static List<String> words(String cell) {
    return List.of(COMMA.split(cell, -1));
  }

  private static boolean covers(String step, Check check) {
    return switch (step) {
      case "any", "any other" -> true;
      case "unchecked" -> check == Check.UNCHECKED;
      case "guarded" -> check == Check.GUARDED;
      case "external" -> check == Check.WITH_KEYS || check == Check.WITHOUT_KEYS;
      case "external without keys" -> check == Check.WITHOUT_KEYS;
      default -> throw new IllegalArgumentException("step: " + step + " (expected: a check)");
    };
  }
}
