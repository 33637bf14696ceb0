package io.quorate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks the length of each English page against {@code docs/budgets.txt}. */
final class BudgetsTest {
  private static final int TOTAL_MAX = 175_000;
  private static final int ROUTE_MAX = 7_500;

  /** The README, and the pages that lead from it to production. */
  private static final String ROUTE =
      "(README|docs/spring/(first-saga|participants|approvals|changing-a-definition|replicas"
          + "|retention|monitoring|repair|paying-out|going-live))\\.md";

  private final Map<String, Integer> budgets =
      Repository.read(Repository.ROOT.resolve("docs/budgets.txt"))
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .map(line -> line.strip().split(" +", 2))
          .collect(Collectors.toMap(row -> row[1], row -> Integer.parseInt(row[0])));

  @Test
  void each_page_has_a_budget_and_keeps_it() {
    Map<String, Integer> words =
        TextRules.pages().stream()
            .filter(page -> !page.name().matches("CHANGELOG\\.md|.*\\.zh-CN\\.md"))
            .collect(
                Collectors.toMap(
                    TextRules.Text::name, page -> page.text().strip().split("\\s+").length));

    assertThat(budgets).containsOnlyKeys(words.keySet());
    assertThat(words)
        .allSatisfy(
            (page, count) -> assertThat(count).as(page).isLessThanOrEqualTo(budgets.get(page)));
  }

  @Test
  void the_budgets_limit_the_manual_and_the_route() {
    assertThat(sum(".*")).isLessThanOrEqualTo(TOTAL_MAX);
    assertThat(budgets.keySet()).filteredOn(page -> page.matches(ROUTE)).hasSize(11);
    assertThat(sum(ROUTE)).isLessThanOrEqualTo(ROUTE_MAX);
  }

  private int sum(String pages) {
    return budgets.keySet().stream()
        .filter(page -> page.matches(pages))
        .mapToInt(budgets::get)
        .sum();
  }
}
