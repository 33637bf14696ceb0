package io.quorate.registry;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/** The {@link ConfigScenarios} on an etcd in this process. */
final class ConfigTest extends ConfigScenarios {
  ConfigTest(@TempDir Path directory) throws IOException {
    super(World.Kind.VIRTUAL, directory);
  }
}
