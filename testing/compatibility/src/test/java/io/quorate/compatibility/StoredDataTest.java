package io.quorate.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.MySql;
import io.quorate.harness.Ports;
import io.quorate.harness.Postgres;
import io.quorate.harness.Release;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the current classes read all data that earlier releases have stored. Each store is
 * written by the first release that has it, and by the last release.
 *
 * <p>The expected reports are resources in this package, in which {@code ${name}} stands for a
 * value that the writer has {@linkplain Fixture#remember remembered}.
 */
@Tag("long")
@Tag("compatibility")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StoredDataTest {
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{(.+?)}");

  static List<Arguments> storesAndReleases() throws Exception {
    List<Arguments> all = new ArrayList<>();
    for (Stores.Entry store : Stores.all()) {
      Release.firstAndLast(store.since(), Stores.class)
          .forEach(release -> all.add(Arguments.of(store, release)));
    }
    return all;
  }

  @ParameterizedTest(name = "{0} of {1}")
  @MethodSource("storesAndReleases")
  void data_of_an_earlier_release_is_read_completely(
      Stores.Entry store, Release release, @TempDir Path directory) throws Exception {
    Postgres postgres = Postgres.shared();
    String url = postgres.url(requireNonNull(postgres.newDatabase().getDatabaseName()));
    String mysql = MySql.shared(MySql.Product.MYSQL).newDatabase();
    int[] ports = IntStream.generate(Ports::reserve).limit(RaftAddressStore.PORTS).toArray();
    try (var fixture = new Fixture(false, directory, url, mysql, ports)) {
      fixture.load(
          ChildJvm.run(release, Stores.class, store.name(), directory, url, mysql, fixture.ports));

      store.store().get().read(fixture);

      assertThat(fixture.lines()).containsExactlyElementsOf(expected(store, fixture));
    }
  }

  private static List<String> expected(Stores.Entry store, Fixture fixture) throws IOException {
    String name = store.name().split("/")[0] + ".txt";
    try (InputStream in = requireNonNull(StoredDataTest.class.getResourceAsStream(name), name)) {
      return PLACEHOLDER
          .matcher(new String(in.readAllBytes(), UTF_8))
          .replaceAll(found -> Matcher.quoteReplacement(fixture.recall(found.group(1))))
          .lines()
          .filter(line -> !line.startsWith("# "))
          .toList();
    }
  }
}
