package io.quorate.compatibility.stored.transactions;

import static io.quorate.compatibility.stored.Readers.digest;

import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.wal.Recovery;
import io.quorate.core.wal.WalConfig;
import io.quorate.core.wal.WalRecord;
import io.quorate.core.wal.WriteAheadLog;
import java.util.ArrayList;
import java.util.List;

/** A write-ahead log of several segments, of which the oldest was truncated. */
public final class Wal implements Store {

  private static String describe(WalRecord r) {
    return "%d..%d type %d stream %d words %d %d forced %s, %s"
        .formatted(
            r.start(),
            r.end(),
            r.type(),
            r.stream(),
            r.word0(),
            r.word1(),
            r.forced(),
            digest(r.payload()));
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    List<String> records = new ArrayList<>();
    try (WriteAheadLog log = WriteAheadLog.open(fixture.directory, WalConfig.defaults())) {
      Recovery recovery = log.recovery();
      fixture.report(
          "%s, %d records from %d to %d, %d lost ranges"
              .formatted(
                  recovery.verdict(),
                  recovery.records(),
                  recovery.firstPosition(),
                  recovery.nextPosition(),
                  recovery.lost().size()));
      log.replay(log.firstPosition(), record -> records.add(describe(record)));
      records.forEach(fixture::report);
      log.awaitDurable(log.append(1, 2, 3, 4, new byte[5], true));
    }
    try (WriteAheadLog log =
        WriteAheadLog.open(fixture.directory, WalConfig.defaults().segmentBytes(16 << 10))) {
      fixture.report("with one more record: " + (log.recovery().records() == records.size() + 1));
    }
  }
}
