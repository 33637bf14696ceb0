package io.quorate.compatibility;

import static io.quorate.compatibility.Fixture.bytes;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.EpochHeldException;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogRecord.Force;
import io.quorate.core.tx.log.LogRecord.Kind;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.log.file.FileTransactionLog;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Compatibility data for a transaction log with every kind of record, before and after a checkpoint
 * or snapshot. {@link #read} creates no tables, like an application that has applied only the
 * earlier release's schema migrations.
 */
record LogStore(Backend backend) implements Store {
  private static final Instant PAST = Instant.parse("2020-02-03T04:05:06.123456789Z");
  private static final Instant FUTURE = Instant.parse("2120-07-08T09:10:11.987654321Z");
  private static final Set<TxHead.Status> ALL = Set.of(TxHead.Status.values());

  @Override
  public void write(Fixture fixture) throws Exception {
    Backend.Opened opened = backend.open(fixture, true);
    TransactionLog log = opened.log();
    append(log, "compacted");
    if (opened.node() != null) {
      RaftGroupStore.snapshot(opened.node());
    }
    // With this many obsolete epoch records, the next append starts a checkpoint.
    while (log instanceof FileTransactionLog file && file.stats().logBytes() < 80 << 10) {
      log.acquire("x".repeat(Epoch.OWNER_LENGTH_MAX), Fixture.LONG);
    }
    fixture.remember("epoch", append(log, "recent").number());
    if (log instanceof FileTransactionLog file) {
      await("checkpoint")
          .until(() -> file.stats().checkpoints() > 0 && file.stats().carriedBytes() > 0);
    }
    for (TxHead head : log.list(ALL, null, 100)) {
      fixture.remember(head.tx().value(), times(head));
    }
  }

  private static Epoch append(TransactionLog log, String prefix) throws Exception {
    Epoch epoch = log.acquire("shop", Fixture.LONG);
    for (LogRecord record :
        List.of(
            record(prefix + "/ended", 0, Kind.BEGIN, null, prefix + "-released"),
            record(prefix + "/ended", 1, Kind.PARK, null),
            record(prefix + "/ended", 2, Kind.RESOLVE, PAST),
            record(prefix + "/ended", 3, Kind.END, null),
            record(prefix + "/parked", 0, Kind.BEGIN, null),
            record(prefix + "/parked", 1, Kind.PARK, null),
            record(prefix + "/running", 0, Kind.BEGIN, null),
            record(prefix + "/waiting", 0, Kind.BEGIN, null, prefix + "-held", prefix + "\n\\锁"),
            record(prefix + "/waiting", 1, Kind.STEP, PAST),
            record(prefix + "/waiting", 2, Kind.DECIDE, FUTURE))) {
      log.append(epoch, List.of(record));
    }
    return epoch;
  }

  private static LogRecord record(
      String tx, int seq, Kind kind, @Nullable Instant due, String... locks) {
    Force force = kind == Kind.STEP ? Force.LAZY : Force.FORCED;
    return new LogRecord(new TxId(tx), seq, kind, force, due, Set.of(locks), bytes("body-" + seq));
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
        var begin = record(lock, 0, Kind.BEGIN, null, lock);
        fixture.reportFailure("locking " + lock, () -> log.append(epoch, List.of(begin)));
      }
      var end = record(prefix + "/waiting", 3, Kind.END, null);
      fixture.reportFailure("ending " + prefix, () -> log.append(epoch, List.of(end)));
    }
  }
}
