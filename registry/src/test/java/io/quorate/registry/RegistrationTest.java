package io.quorate.registry;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/** The {@link RegistrationScenarios} on an etcd in this process. */
final class RegistrationTest extends RegistrationScenarios {
  RegistrationTest(@TempDir Path directory) throws IOException {
    super(World.Kind.VIRTUAL, directory);
  }
}
