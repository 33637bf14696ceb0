package io.quorate.core.internal.tx.admin;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.search.TxQuery;
import io.quorate.core.tx.search.TxSummary;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Converts the parameters of an operator's search to a query. */
public final class SearchFilter {
  private SearchFilter() {}

  /** Returns the query. Parameters that are not filters are ignored. */
  public static TxQuery parse(Map<String, String> parameters) {
    TxQuery query = TxQuery.all();
    for (var parameter : parameters.entrySet()) {
      String name = parameter.getKey();
      String value = parameter.getValue();
      query =
          switch (name) {
            case "status" -> query.statuses(Set.of(status(value)));
            case "definition" -> definition(query, value);
            case "from" -> query.startedFrom(instant(name, value));
            case "before" -> query.startedBefore(instant(name, value));
            case "tag" -> {
              String[] tag = pair(name, value, "NAME=VALUE");
              yield query.tag(tag[0], tag[1]);
            }
            case "after" -> {
              String[] cursor = pair(name, value, "the cursor of the previous page");
              yield query.after(new TxId(cursor[1]), instant(name, cursor[0]));
            }
            default -> query;
          };
    }
    return query;
  }

  /** Like {@link #parse}, but also accepts the status {@code undone}, which no retry can match. */
  public static TxQuery parseForReading(Map<String, String> parameters) {
    String status = parameters.getOrDefault("status", "open");
    if (!status.matches("open|parked|ended|undone")) {
      throw invalid("status", status, "open, parked, ended or undone");
    }
    Map<String, String> others = new LinkedHashMap<>(parameters);
    return others.remove("status", "undone") ? parse(others).undone() : parse(others);
  }

  /** Returns the value of {@code after} for the page that follows a result. */
  public static String cursor(TxSummary last) {
    return last.head().startedAt() + "=" + last.id();
  }

  private static TxQuery definition(TxQuery query, String value) {
    String[] parts = value.split(":", 2);
    return value.matches("(saga|tcc|twopc):.+")
        ? query.definition(parts[0], parts[1])
        : query.definition(value);
  }

  private static TxHead.Status status(String value) {
    if (!value.matches("open|parked|ended")) {
      throw invalid("status", value, "open, parked or ended");
    }
    return TxHead.Status.valueOf(value.toUpperCase(Locale.ROOT));
  }

  private static String[] pair(String name, String value, String expected) {
    if (!value.contains("=")) {
      throw invalid(name, value, expected);
    }
    return value.split("=", 2);
  }

  /** Parses the value of a parameter that holds a time. */
  public static Instant instant(String name, String value) {
    try {
      return Instant.parse(value);
    } catch (DateTimeParseException malformed) {
      throw invalid(name, value, "an ISO 8601 instant");
    }
  }

  private static IllegalArgumentException invalid(String name, String value, String expected) {
    return new IllegalArgumentException("%s: %s (expected: %s)".formatted(name, value, expected));
  }
}
