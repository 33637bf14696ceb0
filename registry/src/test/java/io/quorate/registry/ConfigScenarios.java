package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.codec.Codec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Configurations, and those who change and follow them. */
@Timeout(300)
@Execution(ExecutionMode.CONCURRENT)
abstract class ConfigScenarios {
  /** Of entries that have to fit each other. */
  record Limits(int low, int high) {
    Limits {
      if (low > high) {
        throw new IllegalArgumentException("low: %d (expected: <= %d)".formatted(low, high));
      }
    }
  }

  private final World world;
  private final Registry registry;
  private final Configuration configuration;
  private final ConfigView<Limits> view;
  private final List<ConfigSnapshot<Limits>> seen = new CopyOnWriteArrayList<>();

  ConfigScenarios(World.Kind kind, Path directory) throws IOException {
    world = kind.open(directory);
    registry = world.registry(new Faults());
    configuration = registry.configuration("limits");
    view =
        registry.config(
            "limits",
            entries ->
                new Limits(
                    Integer.parseInt(entries.get("low")), Integer.parseInt(entries.get("high"))));
  }

  @AfterEach
  void close() {
    registry.close();
    world.close();
  }

  private long set(int low, int high) {
    return configuration.change(now -> Map.of("low", "" + low, "high", "" + high)).join();
  }

  private void awaitValue(int low, int high) {
    world.await(() -> assertThat(view.current().value()).contains(new Limits(low, high)));
  }

  @Test
  void entries_that_were_changed_together_arrive_together() {
    set(1, 2);
    awaitValue(1, 2);
    view.onChange(seen::add);
    world.await(() -> assertThat(seen).hasSize(1));
    set(3, 4);
    awaitValue(3, 4);
    world.await(() -> assertThat(seen).hasSize(2));
    assertThat(seen.getLast().value()).contains(new Limits(3, 4));
  }

  @Test
  void entries_that_are_not_valid_are_refused() {
    set(1, 2);
    awaitValue(1, 2);
    set(2, 1);
    world.await(() -> assertThat(view.current().rejected()).contains("low: 2 (expected: <= 1)"));
    assertThat(view.current().value()).contains(new Limits(1, 2));
    set(2, 3);
    awaitValue(2, 3);
    assertThat(view.current().rejected()).isEmpty();
  }

  @Test
  void an_earlier_version_can_be_restored() {
    for (int i = 1; i <= 60; i++) {
      assertThat(set(i, 100)).isEqualTo(i);
    }
    assertThat(configuration.history().join()).hasSize(50);
    assertThat(configuration.rollback(20).join()).isEqualTo(61);
    awaitValue(20, 100);
    assertThat(configuration.rollback(3))
        .failsWithin(Duration.ofSeconds(10))
        .withThrowableThat()
        .withMessageContaining("version: 3 (expected: one of [61, 60,");
    assertThat(set(20, 100)).isEqualTo(61);
  }

  @Test
  void entries_that_another_program_has_written_are_kept() {
    set(1, 2);
    world.put("quorate/v1/config/limits/high", "9");
    configuration
        .change(
            now -> {
              Map<String, String> next = new TreeMap<>(now);
              next.put("low", "3");
              return next;
            })
        .join();
    awaitValue(3, 9);
  }

  @Test
  void an_entry_that_another_program_deletes_meanwhile_is_written_again() {
    set(1, 9);
    List<Map<String, String>> found = new CopyOnWriteArrayList<>();
    configuration
        .change(
            now -> {
              found.add(Map.copyOf(now));
              if (found.size() == 1) {
                world.delete("quorate/v1/config/limits/high");
              }
              return Map.of("low", "3", "high", "9");
            })
        .join();
    assertThat(found).containsExactly(Map.of("low", "1", "high", "9"), Map.of("low", "1"));
    assertThat(configuration.entries().join()).isEqualTo(Map.of("low", "3", "high", "9"));
  }

  @Test
  void one_entry_can_be_json() {
    var codec = ConfigReader.entry("json", Codec.json(Limits.class));
    var json = registry.config("limits", codec);
    world.await(
        () -> assertThat(json.current().rejected()).contains("json: missing (expected: an entry)"));
    configuration.change(now -> Map.of("json", "{\"low\":1,\"high\":5}")).join();
    world.await(() -> assertThat(json.current().value()).contains(new Limits(1, 5)));
  }
}
