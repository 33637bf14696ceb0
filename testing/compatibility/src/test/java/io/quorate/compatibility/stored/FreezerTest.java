package io.quorate.compatibility.stored;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Freezes a store with today's code, and reads it back. With {@code -Dquorate.freeze=NAME,...} it
 * freezes those stores instead, and keeps them in the folder {@code next} beside the releases.
 */
@Tag("integration")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class FreezerTest {
  private static final String REQUESTED = System.getProperty("quorate.freeze", "");

  /** The default has an archive, a dump of each database, and prepared transactions. */
  static List<String> names() {
    return REQUESTED.isEmpty()
        ? List.of("raft-group", "two-phase.mysql")
        : List.of(REQUESTED.split(","));
  }

  @ParameterizedTest
  @MethodSource("names")
  void a_frozen_store_has_the_same_facts_each_time_it_is_read(
      String name, @TempDir Path scratch, @TempDir Path work, @TempDir Path copy) throws Exception {
    Path root = REQUESTED.isEmpty() ? scratch : FrozenStore.ROOT;
    var store = new FrozenStore(root.resolve("next").resolve(name));

    Freezer.freeze(store, work);

    assertThat(store.read(copy)).isNotEmpty().isEqualTo(Files.readAllLines(store.facts()));
  }
}
