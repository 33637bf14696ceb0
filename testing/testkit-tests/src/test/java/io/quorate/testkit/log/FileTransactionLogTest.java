package io.quorate.testkit.log;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The transaction log contract on the file log. */
@Tag("repeat")
final class FileTransactionLogTest extends ScaledLogContract {
  @TempDir Path root;

  @Override
  protected LogHome newHome() {
    return new FileLogHome(root, FileLogHome.small());
  }
}
