package io.quorate.sagasoak;

import static java.util.Objects.requireNonNull;

import io.quorate.core.tx.log.JoinableLog;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.core.tx.runtime.Standby;
import io.quorate.twopc.Participant;
import io.quorate.twopc.TwoPhaseConfig;
import io.quorate.twopc.TwoPhaseCoordinator;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * The optional two-phase coordinator of a {@link Service}, on the same log as its sagas. A transfer
 * inserts its ID into the table {@code transfer} of every participant.
 */
final class Transfers implements AutoCloseable {
  private final JoinableLog log;
  private final TwoPhaseConfig config;
  private final boolean shares;
  private final List<Participant> banks = new CopyOnWriteArrayList<>();
  private volatile @Nullable TwoPhaseCoordinator replica;
  private volatile @Nullable Standby<TwoPhaseCoordinator> standby;

  Transfers(JoinableLog log, RuntimeConfig runtime, boolean shares) {
    this.log = log;
    this.shares = shares;
    config =
        TwoPhaseConfig.named("transfers")
            .withSweepEvery(Duration.ofSeconds(1))
            .withRuntime(runtime.withAcquireWait(Duration.ZERO));
  }

  /** Starts the coordinator with a participant for each JDBC URL, and returns their number. */
  int open(List<String> urls) {
    for (String url : urls) {
      PGSimpleDataSource bank = new PGSimpleDataSource();
      bank.setURL(url);
      banks.add(Participant.postgres(requireNonNull(bank.getDatabaseName()), bank));
    }
    Participant[] all = banks.toArray(Participant[]::new);
    if (shares) {
      replica = TwoPhaseCoordinator.share(log, config, all);
    } else {
      standby =
          Standby.of(
              () -> TwoPhaseCoordinator.open(log, config, all), TwoPhaseCoordinator::isRunning);
    }
    return all.length;
  }

  Status run(String id) throws SQLException {
    TwoPhaseCoordinator coordinator =
        shares ? requireNonNull(replica) : requireNonNull(standby).get();
    return Status.of(
        coordinator.run(tx -> {
          for (Participant bank : banks) {
            Sql.execute(tx.connection(bank), "insert into transfer values (?)", id);
          }
          return id;
        }));
  }

  @Override
  public void close() {
    Optional.ofNullable(replica).ifPresent(TwoPhaseCoordinator::close);
    Optional.ofNullable(standby).ifPresent(Standby::close);
  }
}
