package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files in {@link RegistryConfig#directory}, across restarts of a process. */
final class ConfigCacheTest {
  private static final String POOL = "quorate/v1/config/limits/pool";
  private static final String VERSION_1 =
      """
      {"version":1,"prefix":"quorate/v1/config/limits/","at":"2026-01-01T00:00:00Z",\
      "revision":7,"entries":{"pool":"5"}}\
      """;

  private final VirtualWorld world = new VirtualWorld();
  private final Path directory;
  private final Path file;
  private Registry registry;

  ConfigCacheTest(@TempDir Path directory) {
    this.directory = directory;
    file = directory.resolve("config/limits.json");
    registry = world.registry(new Faults(), world.config().directory(directory));
  }

  @AfterEach
  void close() {
    registry.close();
    world.close();
  }

  private ConfigView<Integer> limits() {
    return registry.config("limits", entries -> Integer.valueOf(entries.get("pool")));
  }

  private ConfigView<Integer> restart(String namespace) {
    registry.close();
    registry =
        world.registry(new Faults(), world.config().directory(directory).namespace(namespace));
    return limits();
  }

  @Test
  void a_start_during_an_outage_uses_the_last_valid_entries_until_etcd_is_back() {
    world.put(POOL, "10");
    ConfigView<Integer> before = limits();
    world.put(POOL, "20");
    world.put(POOL, "many");
    assertThat(before.freshness()).isInstanceOf(Freshness.Live.class);
    world.kill();
    assertThat(before.freshness()).isInstanceOf(Freshness.Stale.class);

    ConfigView<Integer> view = restart("quorate");
    List<Integer> seen = new ArrayList<>();
    view.onChange(snapshot -> seen.add(snapshot.value().orElseThrow()));
    assertThat(seen).containsExactly(20);
    assertThat(view.freshness()).isInstanceOf(Freshness.Saved.class);
    assertThat(view.first()).isNotDone();

    world.put(POOL, "30");
    world.restart();
    world.await(() -> assertThat(seen).containsExactly(20, 30));
    assertThat(view.freshness()).isInstanceOf(Freshness.Live.class);
    assertThat(view.first()).isCompleted();
  }

  @Test
  void a_start_with_invalid_entries_in_etcd_uses_the_last_valid_ones() {
    world.put(POOL, "10");
    limits();
    world.put(POOL, "many");
    ConfigSnapshot<Integer> first = restart("quorate").first().join();
    assertThat(first.value()).contains(10);
    assertThat(first.rejected()).isPresent();
  }

  @Test
  void a_process_that_started_from_the_cache_keeps_it_when_etcd_comes_back_empty() {
    world.put(POOL, "10");
    limits();
    world.kill();
    restart("quorate").close();
    ConfigView<String> view = registry.config("limits", all -> all.getOrDefault("pool", "default"));
    world.wipe();
    world.await(() -> assertThat(view.first()).isCompleted());
    assertThat(view.current().value()).contains("10");
    assertThat(view.current().rejected().orElseThrow()).startsWith("all entries have vanished");
    assertThat(file).content().contains("\"pool\":\"10\"");
  }

  @Test
  void only_the_owner_can_read_the_file_and_no_other_is_left() throws IOException {
    assumeTrue(file.getFileSystem().supportedFileAttributeViews().contains("posix"));
    world.put(POOL, "10");
    limits();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(directory.resolve("config").toFile().list()).containsExactly("limits.json");
  }

  private void writeFile(String text) throws IOException {
    Files.createDirectories(directory.resolve("config"));
    Files.writeString(file, text);
  }

  @Test
  void a_file_of_version_1_is_read_in_its_own_namespace_only() throws IOException {
    writeFile(VERSION_1);
    world.kill();
    assertThat(restart("quorate").current())
        .returns(7L, ConfigSnapshot::revision)
        .satisfies(snapshot -> assertThat(snapshot.value()).contains(5));
    assertThat(restart("staging").current().value()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"version\":1=\"version\":2", "\"5\"=\"many\"", "}}="})
  void an_unusable_file_is_ignored_and_replaced(String change) throws IOException {
    String[] parts = change.split("=", -1);
    writeFile(VERSION_1.replace(parts[0], parts[1]));
    world.put(POOL, "10");
    world.kill();
    ConfigView<Integer> view = restart("quorate");
    assertThat(view.current().value()).isEmpty();
    assertThat(view.freshness()).isInstanceOf(Freshness.Unknown.class);
    world.restart();
    world.await(() -> assertThat(view.current().value()).contains(10));
    assertThat(file).content().contains("\"version\":1", "\"pool\":\"10\"");
  }

  @Test
  void a_directory_that_cannot_be_written_does_not_stop_the_view() throws IOException {
    Files.writeString(directory.resolve("config"), "a file in the way");
    ConfigView<Integer> view = limits();
    world.put(POOL, "10");
    assertThat(view.current().value()).contains(10);
  }

  @Test
  void closing_saves_the_latest_instances_of_each_layout() {
    ServiceLayout goZero = ServiceLayout.hostPort("");
    world.put("quorate/v1/services/orders/x", "{\"host\":\"own\"}");
    world.put("orders/1", "foreign:80");
    registry.view("orders");
    registry.withLayout(goZero).view("orders");
    world.kill();
    restart("quorate");
    assertThat(registry.view("orders").current().instances())
        .extracting(Instance::host)
        .containsExactly("own");
    assertThat(registry.withLayout(goZero).view("orders").current().instances())
        .extracting(Instance::host)
        .containsExactly("foreign");
  }
}
