package io.quorate.saga;

import static io.quorate.core.tx.log.TxHead.Status.ENDED;
import static io.quorate.core.tx.log.TxHead.Status.OPEN;
import static io.quorate.core.tx.log.TxHead.Status.PARKED;
import static java.util.Comparator.comparing;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.core.tx.search.TransactionSearch;
import io.quorate.core.tx.search.TxQuery;
import io.quorate.core.tx.search.TxSummary;
import io.quorate.harness.MySql;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares searches in a log without a coordinator with the same filters applied to a list. */
@Timeout(300)
class SearchTest {

  /** Enough for common filters to span several blocks of the JDBC search. */
  private static final int TRANSACTIONS = 4_500;

  private record Filter(UnaryOperator<TxQuery> query, Predicate<TxSummary> test, boolean isAge) {}

  @Test
  void a_scan_finds_every_match_once_and_in_order(@TempDir Path directory) throws Exception {
    try (var log = FileTransactionLog.open(directory)) {
      compare(log, fill(log, 400));
    }
  }

  @Tag("extended")
  @ParameterizedTest
  @EnumSource
  void a_database_finds_every_match_once_and_in_order(TagsTest.Database database) throws Exception {
    try (var pool = database.create()) {
      search(pool);
    }
  }

  @Tag("extended")
  @ParameterizedTest
  @EnumSource
  void innodb_finds_every_match_once_and_in_order(MySql.Product product) throws Exception {
    try (var pool = Replicas.prepare(MySql.shared(product).newDatabase())) {
      search(pool);
    }
  }

  @Tag("extended")
  @Test
  void every_search_passes_the_firewall_of_druid() throws Exception {
    try (var druid = new DruidPool()) {
      search(druid.source);
    }
  }

  private static void search(DataSource pool) throws Exception {
    try (var log = JdbcTransactionLog.open(JdbcLogConfig.builder(pool).createTables(true).build());
        var otherShard =
            JdbcTransactionLog.open(JdbcLogConfig.builder(pool).shard("other").build())) {
      compare(otherShard, fill(otherShard, 40));
      JdbcTransactionLog.createSearchIndexes(pool, "tx_");
      compare(log, fill(log, TRANSACTIONS));
    }
  }

  private static ProtocolId definition(int n) {
    return new ProtocolId(
        n % 31 == 0 ? "tcc" : "saga", n % 29 == 0 ? "orders" : "order", 1 + n % 2);
  }

  private static Map<String, String> tags(int n) {
    return n % 31 == 0
        ? Map.of()
        : Map.of("customer", "c-" + n % 100, "region", n % 3 == 0 ? "eu" : "EU");
  }

  private static List<TxSummary> fill(TransactionLog log, int count) throws Exception {
    Epoch epoch = log.acquire("writer", Duration.ofHours(1));
    List<Future<?>> appends = new ArrayList<>();
    try (var writers = Executors.newFixedThreadPool(64)) {
      for (int n = 0; n < count; n++) {
        List<LogRecord> records = new ArrayList<>();
        records.add(
            record(
                n,
                LogRecord.Kind.BEGIN,
                FactCodec.encodeBegin(definition(n).encode(), List.of(), tags(n))));
        if (n % 23 < 2) {
          byte[] end = FactCodec.encodeAt(Instant.EPOCH, List.of(new SagaFact.Ended(n % 3 == 0)));
          records.add(record(n, n % 23 == 0 ? LogRecord.Kind.END : LogRecord.Kind.PARK, end));
        }
        appends.add(
            writers.submit(() -> {
              log.append(epoch, records);
              return true;
            }));
      }
    }
    for (Future<?> append : appends) {
      append.get();
    }
    List<TxSummary> all = new ArrayList<>();
    for (TxHead head : log.list(Set.of(OPEN, PARKED, ENDED), null, count)) {
      int n = Integer.parseInt(head.tx().value());
      all.add(new TxSummary(head, definition(n), tags(n)));
    }
    return all;
  }

  private static LogRecord record(int n, LogRecord.Kind kind, byte[] body) {
    return new LogRecord(
        new TxId("" + n),
        kind == LogRecord.Kind.BEGIN ? 0 : 1,
        kind,
        LogRecord.Force.FORCED,
        null,
        Set.of(),
        body);
  }

  private static Filter undone() {
    Predicate<Integer> isUndone = n -> n % 23 == 0 && n % 3 != 0 && n % 31 != 0;
    return new Filter(
        TxQuery::undone, each -> isUndone.test(Integer.parseInt(each.id().value())), false);
  }

  private static void compare(TransactionLog log, List<TxSummary> all) {
    TransactionSearch search = TransactionSearch.of(log);
    Instant time = all.get(all.size() / 2).head().startedAt();
    List<List<Filter>> groups =
        List.of(
            List.of(new Filter(query -> query, any -> true, false)),
            List.of(tag("customer", "c-7")),
            List.of(tag("region", "eu")),
            List.of(statuses(), statuses(OPEN), statuses(PARKED, ENDED), undone()),
            List.of(
                new Filter(
                    query -> query.definition("order"),
                    each -> String.valueOf(each.definition()).startsWith("saga:order "),
                    false),
                new Filter(
                    query -> query.definition("tcc", "order"),
                    each -> String.valueOf(each.definition()).startsWith("tcc:order "),
                    false)),
            List.of(
                new Filter(
                    query -> query.startedFrom(time),
                    each -> !each.head().startedAt().isBefore(time),
                    true),
                new Filter(
                    query -> query.startedBefore(time),
                    each -> each.head().startedAt().isBefore(time),
                    true)));
    for (int i = 0; i < groups.size(); i++) {
      for (Filter first : groups.get(i)) {
        groups.stream()
            .skip(i + 1)
            .flatMap(List::stream)
            .forEach(second -> compare(search, all, first, second));
      }
    }
    Filter open = statuses(OPEN);
    Filter order = groups.get(4).getFirst();
    compare(
        search,
        all,
        new Filter(
            query -> order.query().apply(open.query().apply(query)),
            open.test().and(order.test()),
            false),
        groups.getLast().getFirst());
    assertThat(search.find(TxQuery.all(), 10_000)).isEqualTo(all);
    assertThat(search.get(all.getLast().id())).contains(all.getLast());
    for (TxHead.Status status : TxHead.Status.values()) {
      assertThat(search.countByStatus())
          .containsEntry(status, all.stream().filter(statuses(status).test()).count());
    }
  }

  private static void compare(
      TransactionSearch search, List<TxSummary> all, Filter first, Filter second) {
    TxQuery query = second.query().apply(first.query().apply(TxQuery.all()));
    List<TxSummary> expected =
        new ArrayList<>(all.stream().filter(first.test().and(second.test())).toList());
    if (second.isAge()) {
      expected.sort(comparing(each -> each.head().startedAt()));
    }
    int limit = expected.size() / 2 + 1;
    List<TxSummary> found = new ArrayList<>(search.find(query, limit));
    if (found.size() == limit) {
      found.addAll(search.find(query.after(found.getLast()), limit));
    }
    assertThat(found).as("%s", query).isEqualTo(expected);
  }

  private static Filter tag(String name, String value) {
    return new Filter(
        query -> query.tag(name, value), each -> value.equals(each.tags().get(name)), false);
  }

  private static Filter statuses(TxHead.Status... statuses) {
    return new Filter(
        query -> query.statuses(Set.of(statuses)),
        each -> Set.of(statuses).contains(each.head().status()),
        false);
  }
}
