package io.quorate.registry;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/** The {@link ChannelScenarios} on an etcd in this process. */
final class ChannelTest extends ChannelScenarios {
  ChannelTest(@TempDir Path directory) throws Exception {
    super(false, directory);
  }
}
