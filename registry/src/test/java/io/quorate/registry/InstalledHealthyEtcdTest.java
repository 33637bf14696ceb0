package io.quorate.registry;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The {@link HealthyEtcdScenarios} on the installed etcd. */
@Tag("extended")
final class InstalledHealthyEtcdTest extends HealthyEtcdScenarios {
  private static InstalledEtcd etcd;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    etcd = new InstalledEtcd(directory);
    etcd.awaitConnection();
  }

  @AfterAll
  static void stop() {
    etcd.close();
  }

  @Override
  List<String> endpoints() {
    return List.of(etcd.url());
  }
}
