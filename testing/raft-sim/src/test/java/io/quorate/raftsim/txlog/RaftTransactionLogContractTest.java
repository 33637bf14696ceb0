package io.quorate.raftsim.txlog;

import io.quorate.testkit.log.LogHome;
import io.quorate.testkit.log.TransactionLogContract;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Every promise of a transaction log, kept by a group of three with an fsync for each write. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("integration")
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
