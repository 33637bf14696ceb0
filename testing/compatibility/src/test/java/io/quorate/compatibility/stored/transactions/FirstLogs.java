package io.quorate.compatibility.stored.transactions;

import io.quorate.compatibility.stored.Backend;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.compatibility.stored.participants.BarrierRows;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.twopc.Participant;
import java.nio.file.Path;
import javax.sql.DataSource;

/** The transactions of {@link Orders} and {@link TwoPhase}, and the {@link BarrierRows}. */
public record FirstLogs(Backend backend) implements Store {

  private static void inFiles(Path directory, Fixture fixture) throws Exception {
    try (var log = FileTransactionLog.open(directory.resolve("log"), Logs.FILES)) {
      Orders.read(log, fixture);
      TwoPhase.finishXa(log, directory, fixture);
    }
    try (var log = FileTransactionLog.open(directory.resolve("log"), Logs.FILES)) {
      fixture.report("opened again it has %d transactions".formatted(Orders.heads(log).size()));
    }
  }

  private static void inH2(Path directory, Fixture fixture) throws Exception {
    DataSource source = Logs.h2(directory.resolve("shop"), "");
    try (var keepOpen = source.getConnection();
        var log = Logs.jdbc(source, true)) {
      Orders.read(log, fixture);
      BarrierRows.read(source, Barrier.h2(), fixture);
    }
  }

  private static void inPostgres(DataSource source, Fixture fixture) throws Exception {
    try (var log = Logs.jdbc(source, true)) {
      Orders.read(log, fixture);

      TwoPhase.finish(
          log,
          Participant.postgres("savings", source),
          Participant.postgres("checking", source),
          fixture);
      fixture.report("savings has " + TwoPhase.notes(source, "savings"));
      fixture.report("checking has " + TwoPhase.notes(source, "checking"));
    }
    BarrierRows.read(source, Barrier.postgres(), fixture);
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    switch (backend) {
      case FILE -> inFiles(fixture.directory, fixture);
      case H2 -> inH2(fixture.directory, fixture);
      default -> inPostgres(fixture.postgres(), fixture);
    }
  }
}
