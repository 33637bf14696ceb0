package io.quorate.testkit.log;

import static io.quorate.testkit.internal.TestRecords.begin;
import static io.quorate.testkit.internal.TestRecords.tx;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.file.FileLogConfig;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.wal.WalConfig;
import io.quorate.core.wal.WalOwnedException;
import io.quorate.core.wal.WalUnavailableException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the error for an unusable directory gives its path and a remedy. */
class FileLogUnusableTest {
  @TempDir Path dir;

  private static final FileLogConfig CONFIG =
      FileLogConfig.defaults().withWal(WalConfig.defaults().segmentBytes(64 << 10).freeBytesMin(0));

  /** A child process that keeps a log open until its standard input is closed. */
  static final class Holder {
    private Holder() {}

    public static void main(String[] args) throws IOException {
      FileTransactionLog log = FileTransactionLog.open(Path.of(args[0]), CONFIG);
      System.out.println("open");
      System.in.transferTo(OutputStream.nullOutputStream());
      log.close();
    }
  }

  private static void write(Path directory) throws Exception {
    try (TransactionLog log = FileTransactionLog.open(directory, CONFIG)) {
      Epoch epoch = log.acquire("node-1", Duration.ofSeconds(10));
      log.append(epoch, List.of(begin(tx("a"))));
    }
  }

  @Test
  void a_system_directory_is_rejected_with_advice() {
    Path unwritable = Path.of("/sys/kernel");
    assumeTrue(
        Files.isDirectory(unwritable),
        "only Linux has a directory that root cannot write to either");
    for (Path path : List.of(unwritable, unwritable.resolve("quorate"))) {
      assertThatThrownBy(() -> FileTransactionLog.open(path, CONFIG))
          .isInstanceOf(WalUnavailableException.class)
          .hasMessageContaining(path.toString())
          .hasMessageContaining("check that the directory can be read and written")
          .hasMessageContaining("read and written, and open again");
    }
  }

  @Test
  void a_read_only_directory_opens_once_its_permissions_are_fixed() throws Exception {
    write(dir);
    Files.delete(dir.resolve("owner.lock"));
    Set<PosixFilePermission> before = Files.getPosixFilePermissions(dir);
    Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("r-xr-xr-x"));
    try {
      assumeFalse(Files.isWritable(dir), "this user bypasses file permissions");
      assertThatThrownBy(() -> FileTransactionLog.open(dir, CONFIG))
          .isInstanceOf(WalUnavailableException.class)
          .hasMessageContaining(dir.toString())
          .hasMessageContaining("read and written, and open again");
    } finally {
      Files.setPosixFilePermissions(dir, before);
    }
    try (TransactionLog log = FileTransactionLog.open(dir, CONFIG)) {
      assertThat(log.read(tx("a"))).hasSize(1);
    }
  }

  @Test
  void a_directory_locked_by_another_process_is_rejected_with_its_pid() throws Exception {
    write(dir);
    Process holder =
        new ProcessBuilder(
                ProcessHandle.current().info().command().orElseThrow(),
                "-cp",
                System.getProperty("java.class.path"),
                Holder.class.getName(),
                dir.toString())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try (BufferedReader output =
        new BufferedReader(
            new InputStreamReader(holder.getInputStream(), StandardCharsets.UTF_8))) {
      assertThat(output.readLine()).isEqualTo("open");
      assertThatThrownBy(() -> FileTransactionLog.open(dir, CONFIG))
          .isInstanceOf(WalOwnedException.class)
          .hasMessageContaining(dir.toString())
          .hasMessageContaining("owned by pid " + holder.pid() + " on ")
          .hasMessageContaining("close the log there, or stop that process");
    } finally {
      holder.getOutputStream().close();
    }
    assertThat(holder.waitFor()).isZero();
    try (TransactionLog log = FileTransactionLog.open(dir, CONFIG)) {
      assertThat(log.read(tx("a"))).hasSize(1);
    }
  }
}
