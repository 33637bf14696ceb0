package io.quorate.registry;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/** The {@link LockScenarios} on an etcd in this process. */
final class LockTest extends LockScenarios {
  LockTest(@TempDir Path directory) throws IOException {
    super(World.Kind.VIRTUAL, directory);
  }
}
