package io.quorate.compatibility.stored.transactions;

import static io.quorate.compatibility.stored.Fixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.compatibility.stored.Backend;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Sql;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.EpochHeldException;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogRecord.Force;
import io.quorate.core.tx.log.LogRecord.Kind;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.TxHead;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A transaction log with every kind of record, before and after a checkpoint or snapshot. {@link
 * #read} creates no tables, like an application that has applied only the writer's schema
 * migrations.
 */
public record LogStore(Backend backend) implements Store {
  private static final Set<TxHead.Status> ALL = Set.of(TxHead.Status.values());

  private static LogRecord record(String tx, int seq, Kind kind, String... locks) {
    return new LogRecord(
        new TxId(tx), seq, kind, Force.FORCED, null, Set.of(locks), bytes("body-" + seq));
  }

  private static String times(TxHead head) {
    return "epoch %d started %s changed %s"
        .formatted(head.epoch(), head.startedAt(), head.changedAt());
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    TransactionLog log = backend.open(fixture, false).log();
    for (TxHead head : log.list(ALL, null, 100)) {
      fixture.report(head.tx().value(), head.seq(), head.status(), times(head));
      for (LogRecord r : log.read(head.tx())) {
        String locks = new TreeSet<>(r.locks()).toString().replace("\n", "<newline>");
        fixture.report("-", r.seq(), r.kind(), r.force(), r.due(), locks, r.body());
      }
    }
    if (backend != Backend.FILE && backend != Backend.RAFT) {
      // The stored lease has expired by the database's clock. Renewed, it shows its stored owner.
      Sql.execute(backend.dataSource(fixture), "update tx_epoch set expires = 9999999999");
    }
    if (backend != Backend.FILE) {
      assertThatThrownBy(() -> log.acquire("other", Fixture.LONG))
          .isInstanceOf(EpochHeldException.class);
    }
    Epoch epoch = log.acquire("shop", Fixture.LONG);
    assertThat(epoch.number()).isGreaterThan(Long.parseLong(fixture.recall("epoch")));
    fixture.report("due", log.due(epoch, 100).stream().map(h -> h.tx().value()).sorted().toList());
    for (String prefix : List.of("compacted", "recent")) {
      fixture.report(
          prefix, "waits until", log.head(new TxId(prefix + "/waiting")).orElseThrow().due());
      for (String lock : List.of(prefix + "-held", prefix + "-released")) {
        var begin = record(lock, 0, Kind.BEGIN, lock);
        fixture.reportFailure("locking " + lock, () -> log.append(epoch, List.of(begin)));
      }
      var end = record(prefix + "/waiting", 3, Kind.END);
      fixture.reportFailure("ending " + prefix, () -> log.append(epoch, List.of(end)));
    }
  }
}
