package io.quorate.tcc;

import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.file.FileLogConfig;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.wal.WalConfig;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Runs the recovery scenarios on the file log. */
@Tag("repeat")
final class FileLogTest extends LogScenarios {
  @TempDir private Path directory;

  @Override
  TransactionLog openLog() throws Exception {
    return FileTransactionLog.open(
        directory, FileLogConfig.defaults().withWal(WalConfig.defaults().segmentBytes(1 << 20)));
  }
}
