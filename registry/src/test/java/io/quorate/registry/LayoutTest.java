package io.quorate.registry;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/** The {@link LayoutScenarios} on an etcd in this process. */
final class LayoutTest extends LayoutScenarios {
  LayoutTest(@TempDir Path directory) throws IOException {
    super(World.Kind.VIRTUAL, directory);
  }
}
