package io.quorate.compatibility.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.quorate.harness.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that today's classes read and continue what every release has stored. It needs neither the
 * jars of a release nor the Git history. {@code -Dquorate.stores=REGEX} selects the stores in whose
 * {@code RELEASE/NAME} the expression is found.
 */
@Tag("integration")
@Execution(ExecutionMode.CONCURRENT)
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class StoredDataTest {
  static List<FrozenStore> stores() throws IOException {
    var selected = Pattern.compile(System.getProperty("quorate.stores", "")).asPredicate();
    return FrozenStore.all().stream().filter(store -> selected.test(store.toString())).toList();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("stores")
  void the_data_of_a_release_is_read_completely(FrozenStore store, @TempDir Path directory)
      throws IOException {
    List<String> found = assertDoesNotThrow(() -> store.read(directory), store.toString());

    assertThat(found)
        .as("the facts of %s", store)
        .containsExactlyElementsOf(Files.readAllLines(store.facts()));
  }

  @Test
  void the_last_release_has_stores() throws IOException {
    assertThat(FrozenStore.all()).extracting(FrozenStore::release).contains(Release.lastName());
  }
}
