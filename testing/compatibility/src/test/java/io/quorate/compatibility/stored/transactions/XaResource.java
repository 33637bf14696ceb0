package io.quorate.compatibility.stored.transactions;

import static io.quorate.compatibility.stored.Readers.waitUntil;

import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.twopc.TwoPhaseConfig;
import io.quorate.twopc.TwoPhaseCoordinator;
import java.nio.file.Files;
import java.time.Duration;

/** A broker's prepared branches: of one transaction killed after its decision, and one before. */
public final class XaResource implements Store {
  static final TwoPhaseConfig SHOP =
      TwoPhaseConfig.named("shop")
          .withTimeout(Duration.ofHours(1))
          .withCallTimeout(Duration.ofHours(1))
          .withSweepEvery(Duration.ofSeconds(1))
          .withRuntime(Logs.RUNTIME);

  @Override
  public void read(Fixture fixture) throws Exception {
    Broker broker = new Broker();
    broker.prepared.addAll(Files.readAllLines(fixture.directory.resolve("prepared.txt")));
    try (var log = FileTransactionLog.open(fixture.directory.resolve("log"), Logs.FILES);
        var shop = TwoPhaseCoordinator.open(log, SHOP, broker.participant())) {
      waitUntil("both end", () -> broker.committed.size() + broker.rolledBack.size() == 2);
    }
    fixture.report("committed " + broker.committed);
    fixture.report("rolled back " + broker.rolledBack);
  }
}
