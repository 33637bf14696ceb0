package io.quorate.raftsim.txlog;

import io.quorate.testkit.log.LogHome;
import io.quorate.testkit.log.TransactionLogContract;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Runs the transaction log contract tests against a three-node Raft group with real fsyncs. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("extended")
final class RaftTransactionLogContractTest extends TransactionLogContract {
  @TempDir Path root;

  @Override
  protected LogHome newHome() {
    return new RaftLogHome(root);
  }

  @Override
  public int contendedAppends() {
    return 2_000;
  }
}
