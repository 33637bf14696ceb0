package io.quorate.registry;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The {@link ChannelScenarios} on the installed etcd. */
@Tag("integration")
final class InstalledChannelTest extends ChannelScenarios {
  InstalledChannelTest(@TempDir Path directory) throws Exception {
    super(true, directory);
  }
}
