package io.quorate.core.tx.log.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogRecord.Force;
import io.quorate.core.tx.log.LogRecord.Kind;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.SequenceConflictException;
import io.quorate.core.wal.WalConfig;
import io.quorate.core.wal.WriteAheadLog;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.AbstractList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.helpers.NOPLogger;

/**
 * Injects errors into appends. An error before the record is written must change nothing. An error
 * after that must disable the log, because memory no longer matches the journal.
 */
class BrokenTableTest {
  @TempDir Path root;

  private static final FileLogConfig CONFIG =
      FileLogConfig.defaults()
          .withWal(
              WalConfig.defaults()
                  .segmentBytes(256 << 10)
                  .freeBytesMin(0)
                  // Delays the seal record that an idle log appends, which would shift positions.
                  .idleAfter(Duration.ofMinutes(1)));

  /**
   * Far in the future, so that finished transactions have not expired when the log reopens on the
   * real clock.
   */
  private static final Instant LATER = Instant.parse("2999-01-01T00:00:00Z");

  private static final TxId TX = new TxId("t");
  private static final Epoch EPOCH = new Epoch("node-1", 1);
  private static final LogRecord BEGIN = recordWithLocks(0, Kind.BEGIN, "a");
  private static final LogRecord STEP = recordWithLocks(1, Kind.STEP, "b");
  private static final LogRecord END = recordWithLocks(2, Kind.END);

  private static LogRecord recordWithLocks(int seq, Kind kind, String... locks) {
    return new LogRecord(TX, seq, kind, Force.FORCED, null, Set.of(locks), new byte[] {1});
  }

  /** A list that throws after a given number of reads. */
  private static final class FailingList extends AbstractList<LogRecord> {
    private final List<LogRecord> records;
    private int left;

    FailingList(List<LogRecord> records, int left) {
      this.records = records;
      this.left = left;
    }

    @Override
    public LogRecord get(int index) {
      if (left-- == 0) {
        throw new OutOfMemoryError("drill");
      }
      return records.get(index);
    }

    @Override
    public int size() {
      return records.size();
    }
  }

  /** A table over a real log. */
  private static final class Fixture implements AutoCloseable {
    final WriteAheadLog wal;
    final Journal journal;
    final Table table;

    Fixture(Path directory) {
      wal = WriteAheadLog.open(directory, CONFIG.wal());
      journal = new Journal(wal);
      LogClock clock = new LogClock(() -> 0, LATER, LATER, time -> {});
      var warning = new RetentionWarning(NOPLogger.NOP_LOGGER, directory.toString(), CONFIG);
      table =
          new Table(
              journal, clock, new EpochGate(EPOCH), CONFIG, new ConcurrentHashMap<>(), warning);
    }

    void append(List<LogRecord> records, List<LogRecord> given) throws Exception {
      table.append(EPOCH, given, AppendCodec.encode(EPOCH.number(), records));
    }

    void append(LogRecord... records) throws Exception {
      append(List.of(records), List.of(records));
    }

    @Override
    public void close() {
      wal.close();
    }
  }

  /**
   * Fails an append at each access to its records in turn, and returns how many failures were
   * indeterminate.
   */
  private int failAtEveryAccess(String name, List<LogRecord> before, LogRecord... broken)
      throws Exception {
    int indeterminate = 0;
    for (int at = 0; ; at++) {
      Path directory = root.resolve(name + "-" + at);
      try (Fixture fixture = new Fixture(directory)) {
        if (!before.isEmpty()) {
          fixture.append(before, before);
        }
        long written = fixture.journal.next();
        try {
          fixture.append(List.of(broken), new FailingList(List.of(broken), at));
          return indeterminate;
        } catch (OutOfMemoryError early) {
          assertThat(fixture.journal.next()).as("nothing was written").isEqualTo(written);
          fixture.append(broken);
        } catch (IndeterminateException late) {
          indeterminate++;
          assertThat(late).hasRootCauseMessage("drill").hasMessageContaining("open it again");
          long once = fixture.journal.next();
          assertThat(once).as("the failed append reached the journal").isGreaterThan(written);
          assertThatThrownBy(() -> fixture.append(broken))
              .isInstanceOfAny(LogUnavailableException.class, SequenceConflictException.class);
          assertThat(fixture.journal.next()).as("the retry writes nothing").isEqualTo(once);
          assertThatThrownBy(fixture.journal::requireConsistent)
              .isInstanceOf(LogUnavailableException.class);
        }
      }
      try (FileTransactionLog log = FileTransactionLog.open(directory, CONFIG)) {
        assertThat(log.read(TX)).hasSize(before.size() + broken.length);
      }
    }
  }

  @Test
  void an_error_at_every_step_of_an_append_never_writes_a_sequence_twice() throws Exception {
    assertThat(failAtEveryAccess("begin", List.of(), BEGIN, STEP)).isPositive();
    assertThat(failAtEveryAccess("step", List.of(BEGIN), STEP)).isPositive();
    assertThat(failAtEveryAccess("end", List.of(BEGIN, STEP), END)).isPositive();
  }

  @Test
  void an_error_while_copying_the_records_changes_nothing() throws Exception {
    Path directory = root.resolve("given");
    try (FileTransactionLog log = FileTransactionLog.open(directory, CONFIG)) {
      Epoch epoch = log.acquire("node-1", Duration.ofSeconds(10));
      List<LogRecord> records = List.of(BEGIN, STEP);
      int broken = 0;
      for (boolean taken = false; !taken; broken++) {
        FailingList failing = new FailingList(records, broken);
        try {
          log.append(epoch, failing);
          taken = true;
        } catch (OutOfMemoryError early) {
          assertThat(log.read(TX)).isEmpty();
        }
      }
      assertThat(broken).isPositive();
      assertThat(log.read(TX)).isEqualTo(records);
    }
  }

  @Test
  void an_inconsistent_log_rejects_reads_and_writes_until_it_is_reopened() throws Exception {
    Path directory = root.resolve("whole");
    try (FileTransactionLog log = FileTransactionLog.open(directory, CONFIG)) {
      Epoch epoch = log.acquire("node-1", Duration.ofSeconds(10));
      log.append(epoch, List.of(BEGIN));
      IndeterminateException failure = log.journal().broken(new OutOfMemoryError("drill"));
      assertThat(failure).hasMessageContaining("drill");
      assertThatThrownBy(() -> log.read(TX)).isInstanceOf(LogUnavailableException.class);
      assertThatThrownBy(() -> log.head(new TxId("unknown")))
          .isInstanceOf(LogUnavailableException.class);
      assertThatThrownBy(() -> log.append(epoch, List.of(STEP)))
          .isInstanceOf(LogUnavailableException.class)
          .hasMessageContaining("nothing was written");
    }
    try (FileTransactionLog log = FileTransactionLog.open(directory, CONFIG)) {
      assertThat(log.read(TX)).containsExactly(BEGIN);
    }
  }
}
