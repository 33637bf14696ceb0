package io.quorate.sagasoak;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.Release;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class ClientTest {
  @Test
  void the_audit_finds_a_finished_order_in_the_log(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
    try (Cluster cluster = new Cluster(directory, Duration.ofMinutes(1))) {
      cluster.start("a", Release.current()).awaitActive();
      Client client = new Client(cluster);

      assertThat(client.run("a", client.next(Order.Kind.PLAIN), Duration.ofMinutes(1)))
          .contains(Status.DONE);
      assertThat(client.audit().violations()).isEmpty();
    }
  }
}
