package io.quorate.registrysoak;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a short soak test that kills etcd once and a server process once. */
@Tag("long")
class SoakRegistryTest {
  @Test
  @Timeout(300)
  void no_call_fails_and_no_lock_is_held_twice(@TempDir Path directory) throws Exception {
    var size = new SoakRegistry.Size(12, 4, 40, 3);
    assertThat(new SoakRegistry(25, 1, size).run(directory)).isTrue();
  }
}
