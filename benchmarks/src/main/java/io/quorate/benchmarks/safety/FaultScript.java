package io.quorate.benchmarks.safety;

import io.quorate.benchmarks.kit.TransferMain;
import io.quorate.benchmarks.kit.TransferMain.Command;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Injects the fault of each {@link Trap} into a transfer, and then allows time for recovery. */
final class FaultScript {
  /** SQL text that triggers a fault, in lower case as {@link FaultProxy} requires. */
  private static final String PREPARE = "prepare transaction";

  private static final String COMMIT = "commit prepared";
  private static final String XA_COMMIT = "xa commit";

  private static final Duration OUTCOME_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration FAULT_DURATION_MAX = Duration.ofSeconds(10);

  private final FaultFixture fixture;
  private final Duration stopMax;

  FaultScript(FaultFixture fixture, Duration stopMax) {
    this.fixture = fixture;
    this.stopMax = stopMax;
  }

  /**
   * Runs one transfer with a fault, and returns the outcome reported to the application, if any.
   */
  Optional<String> runScenario(Trap trap) throws Exception {
    TransferProcess process = fixture.open();
    return switch (trap) {
      case COORDINATOR_KILLED -> killCoordinator(process);
      case FAILURE_SWALLOWED -> execute(process, Command.MOVE_AFTER_FAILURE);
      case SERVER_PROCESS_ENDED -> {
        fixture
            .proxy()
            .injectAt(COMMIT, 1, link -> fixture.server().terminate(link.server.getLocalPort()));
        yield execute(process, Command.MOVE);
      }
      case CONNECTION_HALF_OPEN -> loseConnection(process);
      case STOPPED_IN_DOUBT -> stopInDoubt(process);
      case COMMIT_AS_TEXT -> execute(process, Command.MOVE_AND_COMMIT);
      case COMMIT_BY_METADATA -> execute(process, Command.MOVE_AND_COMMIT_BY_METADATA);
      case DDL_INSIDE -> execute(process, Command.MOVE_AND_CREATE_TABLE);
      case AUTOSAVE -> execute(process, Command.MOVE_WITHOUT_DEBIT);
      case SESSION_SHARED -> {
        Optional<String> outcome = execute(process, Command.CHOOSE_TENANT);
        if (!outcome.equals(Optional.of(TransferMain.COMMITTED))) {
          throw new IllegalStateException(
              "choosing a tenant: " + outcome + " (expected: committed)");
        }
        yield execute(process, Command.MOVE);
      }
      case BRANCH_ROLLED_BACK -> {
        CountDownLatch rolledBack = new CountDownLatch(1);
        fixture
            .proxy()
            .injectAt(
                COMMIT,
                1,
                link -> {
                  fixture.server().rollBackPrepared(SafetyRun.FIRST);
                  rolledBack.countDown();
                });
        // Hold back both commit requests until the first database's branch is rolled back.
        fixture.proxy().injectAt(COMMIT, 1, link -> rolledBack.await());
        fixture.proxy().injectAt(COMMIT, 2, link -> rolledBack.await());
        yield execute(process, Command.MOVE);
      }
      case POOLER_ERROR -> {
        fixture.proxy().injectAt(COMMIT, 1, FaultProxy::respondWithError);
        yield execute(process, Command.MOVE);
      }
      case SILENCE -> hangSecondCommit(process);
      case FAILOVER -> failOver(process);
      case LOG_REFUSED -> {
        fixture.proxy().injectAt(PREPARE, 2, link -> process.failFileWrites());
        yield killCoordinator(process);
      }
    };
  }

  private Optional<String> execute(TransferProcess process, Command command) throws Exception {
    process.send(command);
    Optional<String> outcome = process.awaitOutcome(OUTCOME_TIMEOUT);
    fixture.awaitRecovery();
    return outcome;
  }

  private Optional<String> killCoordinator(TransferProcess process) throws Exception {
    fixture.proxy().injectAt(COMMIT, 2, link -> process.killAndDropRequest());
    process.send(Command.MOVE);
    Optional<String> outcome = process.awaitOutcome(OUTCOME_TIMEOUT);
    process.kill();
    fixture.restart();
    return outcome;
  }

  private Optional<String> loseConnection(TransferProcess process) throws Exception {
    fixture.proxy().injectAt(XA_COMMIT, 1, FaultProxy::disconnectClient);
    process.send(Command.MOVE);
    return awaitOutcomeAndEndFault(process, fixture.proxy()::closeHalfOpen);
  }

  /**
   * Waits a limited time for the outcome, ends the fault, and waits again if there was no outcome
   * yet.
   */
  private Optional<String> awaitOutcomeAndEndFault(TransferProcess process, Runnable endFault)
      throws Exception {
    Optional<String> outcome = process.awaitOutcome(FAULT_DURATION_MAX);
    endFault.run();
    if (outcome.isEmpty()) {
      outcome = process.awaitOutcome(OUTCOME_TIMEOUT);
    }
    fixture.awaitRecovery();
    return outcome;
  }

  private Optional<String> hangSecondCommit(TransferProcess process) throws Exception {
    hangAtCommit(process, 2);
    return awaitOutcomeAndEndFault(process, fixture.proxy()::unfreeze);
  }

  private Optional<String> failOver(TransferProcess process) throws Exception {
    hangAtCommit(process, 1);
    fixture.proxy().redirect(fixture.replicaPort());
    fixture.proxy().unfreeze();
    return process.awaitOutcome(OUTCOME_TIMEOUT);
  }

  /** Starts a transfer, and returns once the proxy has frozen at the nth commit request. */
  private void hangAtCommit(TransferProcess process, int nth) throws InterruptedException {
    CountDownLatch hangs = new CountDownLatch(1);
    fixture
        .proxy()
        .injectAt(
            COMMIT,
            nth,
            link -> {
              fixture.proxy().freeze();
              hangs.countDown();
            });
    process.send(Command.MOVE);
    if (!hangs.await(OUTCOME_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
      throw new IllegalStateException(
          "no commit after " + OUTCOME_TIMEOUT + " (expected: one that hangs)");
    }
  }

  private Optional<String> stopInDoubt(TransferProcess process) throws Exception {
    hangAtCommit(process, 1);
    process.stop(stopMax);
    Optional<String> outcome = process.awaitOutcome(Duration.ZERO);
    fixture.proxy().unfreeze();
    fixture.restart();
    return outcome;
  }
}
