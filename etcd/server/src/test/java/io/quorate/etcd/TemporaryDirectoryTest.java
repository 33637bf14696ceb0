package io.quorate.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.Command;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Uses a child JVM, because other tests share the temporary directory of this one. */
@Timeout(300)
final class TemporaryDirectoryTest {
  static final class InvalidStart {
    private InvalidStart() {}

    /** Prints why a cluster without nodes is rejected. */
    public static void main(String[] args) throws IOException {
      try {
        EtcdCluster.start(0).close();
      } catch (IllegalArgumentException rejected) {
        System.out.println(rejected.getMessage());
      }
    }
  }

  @Test
  void a_cluster_of_an_invalid_size_leaves_no_directory(@TempDir Path temporary) throws Exception {
    assertThat(
            Command.java(InvalidStart.class, Command.SHORT_LIVED, "-Djava.io.tmpdir=" + temporary)
                .runSuccessfully())
        .contains("nodes: 0");
    assertThat(temporary).isEmptyDirectory();
  }
}
