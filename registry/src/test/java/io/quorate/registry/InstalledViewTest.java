package io.quorate.registry;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The {@link ViewScenarios} on the installed etcd. */
@Tag("integration")
final class InstalledViewTest extends ViewScenarios {
  InstalledViewTest(@TempDir Path directory) throws IOException {
    super(World.Kind.INSTALLED, directory);
  }
}
