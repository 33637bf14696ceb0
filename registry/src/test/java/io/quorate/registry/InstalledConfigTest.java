package io.quorate.registry;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The {@link ConfigScenarios} on the installed etcd. */
@Tag("extended")
final class InstalledConfigTest extends ConfigScenarios {
  InstalledConfigTest(@TempDir Path directory) throws IOException {
    super(World.Kind.INSTALLED, directory);
  }
}
