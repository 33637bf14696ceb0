package io.quorate.core.internal.jdbc.query;

import io.quorate.core.internal.jdbc.dialect.Dialect;
import io.quorate.core.internal.jdbc.dialect.TableNames;
import io.quorate.core.internal.jdbc.sql.Columns;
import io.quorate.core.internal.tx.log.SearchCriteria;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.machine.ProtocolId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * The SQL for one filter of a search. Each statement has only one reasonable plan.
 *
 * @param ranges queries that together list the matching IDs, each in order. They take {@code
 *     values}, the shard, and the ID to start after
 * @param probe a condition that tests the transaction {@code c.tx} by its primary key. It takes
 *     {@code values} and the shard
 */
record SearchFilter(Kind kind, List<String> ranges, String probe, List<Object> values) {
  enum Kind {
    TAG,
    STATUS,
    DEFINITION
  }

  /**
   * Returns a filter for each criterion except the start time. Filters whose index always exists
   * come first.
   */
  static List<SearchFilter> of(SearchCriteria criteria, TableNames names) {
    List<SearchFilter> filters = new ArrayList<>();
    criteria.tags().forEach((name, value) -> filters.add(tag(name, value, names)));
    if (criteria.statuses().size() < TxHead.Status.values().length) {
      filters.add(statuses(criteria.statuses(), names));
    }
    if (criteria.definition() != null) {
      filters.add(definition(criteria.definition(), names));
    }
    if (filters.isEmpty() && !criteria.isByAge()) {
      filters.add(
          new SearchFilter(
              Kind.STATUS,
              List.of(range(names.dialect(), names.head(), "primary", "true", "shard", "tx")),
              "true",
              List.of()));
    }
    return filters;
  }

  private static SearchFilter tag(String name, String value, TableNames names) {
    String id = names.dialect().taggedId();
    return new SearchFilter(
        Kind.TAG,
        List.of(
            range(
                names.dialect(),
                names.tag(),
                "tag_value",
                "tag_value = ? and tag_name = ?",
                "shard, tag_name, tag_value",
                id)),
        probe(names.tag(), "tag_value = ?", "tag_name = ?"),
        List.of(value, name));
  }

  private static SearchFilter statuses(Set<TxHead.Status> statuses, TableNames names) {
    List<Integer> codes = statuses.stream().map(Columns::code).sorted().toList();
    return new SearchFilter(
        Kind.STATUS,
        codes.stream()
            .map(
                code ->
                    range(
                        names.dialect(),
                        names.head(),
                        "head_status",
                        "status = " + code,
                        "shard, status",
                        "tx"))
            .toList(),
        probe(names.head(), Columns.statusIn(statuses), names.dialect().anyTransaction()),
        List.of());
  }

  private static SearchFilter definition(ProtocolId id, TableNames names) {
    byte[] prefix = Arrays.copyOf(id.encode(), id.encode().length - Integer.BYTES);
    String matches = names.dialect().bodyStart(prefix.length) + " = ?";
    return new SearchFilter(
        Kind.DEFINITION,
        List.of(
            range(
                names.dialect(),
                names.log(),
                "log_definition",
                "kind = 0 and " + names.dialect().definition(prefix.length) + " = ?",
                "shard",
                "tx")),
        probe(names.log(), matches, "seq = 0"),
        List.of(prefix));
  }

  private static String range(
      Dialect dialect, String table, String index, String condition, String constants, String id) {
    return "select tx from %1$s where %2$s and shard = ? and %4$s > ? order by %3$s"
        .formatted(dialect.indexed(table, index), condition, dialect.indexOrder(constants, id), id);
  }

  private static String probe(String table, String test, String key) {
    return "(select %s from %s p where %s and p.shard = ? and p.tx = c.tx)"
        .formatted(test, table, key);
  }
}
