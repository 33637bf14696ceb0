package io.quorate.benchmarks.safety;

import io.quorate.benchmarks.kit.TransferMain;
import io.quorate.benchmarks.kit.TransferMain.Order;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** How each {@link Trap} is sprung. All end with time for recovery. */
final class FaultScript {
  /** What is said on the wire, in lower case. */
  private static final String PREPARE = "prepare transaction";

  private static final String COMMIT = "commit prepared";
  private static final String XA_COMMIT = "xa commit";

  private static final Duration TOLD_MAX = Duration.ofSeconds(60);
  private static final Duration NOTICED_AFTER = Duration.ofSeconds(10);

  private final Stage stage;
  private final Duration stopMax;

  FaultScript(Stage stage, Duration stopMax) {
    this.stage = stage;
    this.stopMax = stopMax;
  }

  /** Makes one transfer go wrong, and returns what the application was told. */
  Optional<String> play(Trap trap) throws Exception {
    TransferProcess process = stage.open();
    return switch (trap) {
      case COORDINATOR_KILLED -> killCoordinator(process);
      case FAILURE_SWALLOWED -> tell(process, Order.MOVE_AFTER_FAILURE);
      case SERVER_PROCESS_ENDED -> {
        stage.wire().at(COMMIT, 1, link -> stage.server().terminate(link.serverSees()));
        yield tell(process, Order.MOVE);
      }
      case CONNECTION_HALF_OPEN -> loseConnection(process);
      case STOPPED_IN_DOUBT -> stopInDoubt(process);
      case COMMIT_AS_TEXT -> tell(process, Order.MOVE_AND_COMMIT);
      case COMMIT_BY_METADATA -> tell(process, Order.MOVE_AND_COMMIT_BY_METADATA);
      case DDL_INSIDE -> tell(process, Order.MOVE_AND_CREATE_TABLE);
      case AUTOSAVE -> tell(process, Order.MOVE_WITHOUT_DEBIT);
      case SESSION_SHARED -> {
        Optional<String> told = tell(process, Order.CHOOSE_TENANT);
        if (!told.equals(Optional.of(TransferMain.COMMITTED))) {
          throw new IllegalStateException("choosing a tenant: " + told + " (expected: committed)");
        }
        yield tell(process, Order.MOVE);
      }
      case BRANCH_ROLLED_BACK -> {
        CountDownLatch rolledBack = new CountDownLatch(1);
        stage
            .wire()
            .at(
                COMMIT,
                1,
                link -> {
                  stage.server().rollBackPrepared(SafetyRun.FIRST);
                  rolledBack.countDown();
                });
        stage.wire().at(COMMIT, 1, link -> rolledBack.await());
        stage.wire().at(COMMIT, 2, link -> rolledBack.await());
        yield tell(process, Order.MOVE);
      }
      case POOLER_ERROR -> {
        stage.wire().at(COMMIT, 1, FaultProxy.Link::answerByError);
        yield tell(process, Order.MOVE);
      }
      case SILENCE -> beSilent(process);
      case FAILOVER -> failOver(process);
      case LOG_REFUSED -> {
        stage.wire().at(PREPARE, 2, link -> process.refuseWrites());
        yield killCoordinator(process);
      }
    };
  }

  private Optional<String> tell(TransferProcess process, Order order) throws Exception {
    process.order(order);
    Optional<String> told = process.told(TOLD_MAX);
    stage.settle();
    return told;
  }

  private Optional<String> killCoordinator(TransferProcess process) throws Exception {
    stage.wire().at(COMMIT, 2, link -> process.killAtAWord());
    process.order(Order.MOVE);
    Optional<String> told = process.told(TOLD_MAX);
    process.kill();
    stage.openAgain();
    return told;
  }

  private Optional<String> loseConnection(TransferProcess process) throws Exception {
    stage.wire().at(XA_COMMIT, 1, FaultProxy.Link::loseClient);
    process.order(Order.MOVE);
    return toldAround(process, stage.wire()::endHalfOpen);
  }

  /** What the application is told before a fault ends, or else after it. */
  private Optional<String> toldAround(TransferProcess process, Runnable ending) throws Exception {
    Optional<String> told = process.told(NOTICED_AFTER);
    ending.run();
    if (told.isEmpty()) {
      told = process.told(TOLD_MAX);
    }
    stage.settle();
    return told;
  }

  private Optional<String> beSilent(TransferProcess process) throws Exception {
    hangAtCommit(process, 2);
    return toldAround(process, stage.wire()::thaw);
  }

  private Optional<String> failOver(TransferProcess process) throws Exception {
    hangAtCommit(process, 1);
    stage.wire().redirect(stage.replicaPort());
    stage.wire().thaw();
    return process.told(TOLD_MAX);
  }

  private void hangAtCommit(TransferProcess process, int nth) throws InterruptedException {
    CountDownLatch hangs = new CountDownLatch(1);
    stage
        .wire()
        .at(
            COMMIT,
            nth,
            link -> {
              stage.wire().freeze();
              hangs.countDown();
            });
    process.order(Order.MOVE);
    if (!hangs.await(TOLD_MAX.toMillis(), TimeUnit.MILLISECONDS)) {
      throw new IllegalStateException(
          "no commit after " + TOLD_MAX + " (expected: one that hangs)");
    }
  }

  private Optional<String> stopInDoubt(TransferProcess process) throws Exception {
    hangAtCommit(process, 1);
    process.stop(stopMax);
    Optional<String> told = process.told(Duration.ZERO);
    stage.wire().thaw();
    stage.openAgain();
    return told;
  }
}
