package io.quorate.registry;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.core.tx.codec.Codec;
import io.quorate.etcd.api.KeyValue;
import io.quorate.etcd.api.PutRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changing and watching configurations. */
@Timeout(300)
@Execution(ExecutionMode.CONCURRENT)
abstract class ConfigScenarios {
  /** A value whose entries must be consistent with each other. */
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
  void invalid_entries_are_rejected_and_the_last_valid_value_is_kept() {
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
  void a_view_keeps_its_value_when_etcd_comes_back_empty_but_follows_a_deletion() {
    ConfigView<String> payments =
        registry.config("limits", entries -> entries.getOrDefault("payments", "on"));
    configuration.change(now -> Map.of("payments", "off")).join();
    world.await(() -> assertThat(payments.current().value()).contains("off"));

    world.wipe();
    world.await(() ->
        assertThat(payments.current().rejected())
            .contains(
                "all entries have vanished from etcd, which may have lost its data; load them"
                    + " again"));
    assertThat(payments.current().value()).contains("off");
    ConfigView<Map<String, String>> later = registry.config("limits", Map::copyOf);
    world.await(() -> assertThat(later.current().value()).contains(Map.of()));

    world.put("quorate/v1/config/limits/payments", "slow");
    world.await(() -> assertThat(payments.current().value()).contains("slow"));
    assertThat(payments.current().rejected()).isEmpty();
    world.delete("quorate/v1/config/limits/payments");
    world.await(() -> assertThat(payments.current().value()).contains("on"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"city=Köln", "straße=1"})
  void an_entry_that_is_not_utf_8_is_rejected_until_a_change_replaces_it(String entry) {
    set(1, 2);
    awaitValue(1, 2);
    String[] parts = entry.split("=");
    world
        .keys()
        .put(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFrom("quorate/v1/config/limits/" + parts[0], ISO_8859_1))
                .setValue(ByteString.copyFrom(parts[1], ISO_8859_1))
                .build());
    String why =
        parts[0].replace('ß', '?')
            + ": not valid UTF-8 in etcd; write the entry again as UTF-8, or delete it";
    world.await(() -> assertThat(view.current().rejected()).contains(why));
    assertThat(view.current().value()).contains(new Limits(1, 2));
    for (CompletableFuture<?> call :
        List.of(configuration.entries(), configuration.change(now -> now))) {
      assertThatThrownBy(call::join)
          .cause()
          .isInstanceOf(IllegalStateException.class)
          .hasMessage(why);
    }

    Map<String, String> repaired = Map.of("low", "3", "high", "4", parts[0], parts[1]);
    assertThat(configuration.change(now -> repaired).join()).isEqualTo(2);
    awaitValue(3, 4);
    assertThat(configuration.entries().join()).isEqualTo(repaired);
    assertThat(history(configuration)).containsExactly(repaired, Map.of("low", "1", "high", "2"));
  }

  @Test
  void a_partial_repair_is_rejected_with_all_entries_that_are_not_utf_8() {
    for (String name : List.of("city", "town")) {
      world
          .keys()
          .put(
              PutRequest.newBuilder()
                  .setKey(ByteString.copyFromUtf8("quorate/v1/config/limits/" + name))
                  .setValue(ByteString.copyFrom("Köln", ISO_8859_1))
                  .build());
    }

    CompletableFuture<Long> partial =
        configuration.change(now -> Map.of("city", "Köln", "town", now.get("town")));
    assertThatThrownBy(partial::join)
        .cause()
        .hasMessage(
            "city, town: not valid UTF-8 in etcd; replace or delete all 2 such entries in one"
                + " change, or load a file");

    configuration.change(now -> Map.of("city", "Köln")).join();
    assertThat(configuration.entries().join()).isEqualTo(Map.of("city", "Köln"));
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
        .failsWithin(Duration.ofMinutes(1))
        .withThrowableThat()
        .withMessageContaining("version: 3 (expected: one of [61, 60,");
    assertThat(set(20, 100)).isEqualTo(61);
  }

  @Test
  void entries_that_another_program_has_written_are_kept() {
    set(1, 2);
    world.put("quorate/v1/config/limits/high", "9");
    configuration
        .change(now -> {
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
        .change(now -> {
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

  private List<Map<String, String>> history(Configuration of) {
    return of.history().join().stream().map(Configuration.Version::entries).toList();
  }

  @Test
  void entries_from_other_programs_become_a_version_before_the_next_change() {
    world.put("quorate/v1/config/limits/low", "0");
    assertThat(set(1, 2)).isEqualTo(2);
    world.put("quorate/v1/config/limits/high", "9");
    assertThat(set(3, 4)).isEqualTo(4);
    world.delete("quorate/v1/config/limits/low");
    assertThat(configuration.rollback(3).join()).isEqualTo(6);
    awaitValue(1, 9);
    assertThat(history(configuration))
        .containsExactly(
            Map.of("low", "1", "high", "9"),
            Map.of("high", "4"),
            Map.of("low", "3", "high", "4"),
            Map.of("low", "1", "high", "9"),
            Map.of("low", "1", "high", "2"),
            Map.of("low", "0"));
  }

  private static Map<String, String> numbered(int from, int to, String value) {
    Map<String, String> entries = new TreeMap<>();
    IntStream.range(from, to).forEach(i -> entries.put("entry." + i, value));
    return entries;
  }

  @ParameterizedTest
  @ValueSource(ints = {80, 81, 127, 384, 2_000})
  void changes_and_rollbacks_of_many_entries_are_atomic(int count) {
    Configuration many = registry.configuration("many");
    Map<String, String> first = numbered(0, count, "a");
    Map<String, String> second = numbered(count / 2, count + count / 2, "b");
    List<Map<String, String>> states = new CopyOnWriteArrayList<>();
    registry.config("many", entries -> states.add(Map.copyOf(entries)));
    world.await(() -> assertThat(states).hasSize(1));

    assertThat(many.change(now -> first).join()).isEqualTo(1);
    assertThat(many.change(now -> second).join()).isEqualTo(2);
    assertThat(many.entries().join()).isEqualTo(second);
    assertThat(many.rollback(1).join()).isEqualTo(3);

    world.await(() -> assertThat(states.getLast()).isEqualTo(first));
    assertThat(states).isSubsetOf(List.of(Map.of(), first, second));
    assertThat(world.all("quorate/v1/config/many/entry.").stream().map(KeyValue::getModRevision))
        .containsOnly(world.all("quorate/v1/config-versions/many/").getLast().getModRevision());
  }

  @Test
  void large_entries_can_be_written_and_restored() {
    Configuration large = registry.configuration("large");
    // The quotes double in size in the version's JSON.
    Map<String, String> first = Map.of("a", "\"你".repeat(350_000));
    Map<String, String> second = Map.of("a", "x".repeat(900_000));
    large.change(now -> first).join();
    large.change(now -> second).join();
    assertThat(large.rollback(1).join()).isEqualTo(3);
    assertThat(large.entries().join().equals(first)).isTrue();
    assertThat(history(large).equals(List.of(first, second, first))).isTrue();
  }

  @Test
  void the_parts_of_abandoned_and_expired_versions_are_deleted() {
    String parts = "quorate/v1/config-versions/limits:parts/";
    world.put(parts + "0000000001/0/0000000000", "left by a crash");
    world.put(parts + "0000000001/z/0000000000", "left by a crash");
    configuration.change(now -> Map.of("a", "x".repeat(900_000))).join();
    assertThat(world.all(parts).size()).isOne();
    for (int i = 1; i < 50; i++) {
      set(i, 100);
    }
    assertThat(world.all(parts).size()).isOne();
    set(50, 100);
    assertThat(world.all(parts).size()).isZero();
  }

  /** The writer's etcd user may have permissions for the entries and versions only. */
  @Test
  void a_small_change_does_not_touch_the_keys_of_parts() {
    String parts = "quorate/v1/config-versions/limits:parts/";
    world.put(parts + "0000000001/0/0000000000", "not to be deleted");
    set(1, 2);
    assertThat(world.all(parts)).hasSize(1);
  }

  @Test
  void a_change_that_is_too_large_writes_nothing() {
    world.put("quorate/v1/config/limits/low", "0");
    assertThat(configuration.change(now -> Map.of("a", "x".repeat(1_600_000))))
        .failsWithin(Duration.ofMinutes(1))
        .withThrowableThat()
        .havingCause()
        .isInstanceOf(IllegalArgumentException.class)
        .withMessageMatching("change: \\d+ bytes \\(expected: at most 1556480\\)");
    assertThat(history(configuration)).isEmpty();
  }

  @Test
  void stored_versions_keep_their_format_and_a_corrupt_one_is_skipped() {
    String versions = "quorate/v1/config-versions/limits/";
    String entries = "\"entries\":{\"high\":\"2\",\"low\":\"1\"}}";
    world.put(versions + "0000000001", "{\"at\":\"2026-01-01T00:00:00Z\"," + entries);
    world.put(versions + "0000000002", "corrupt");
    assertThat(history(configuration)).containsExactly(Map.of("low", "1", "high", "2"));
    configuration.rollback(1).join();
    awaitValue(1, 2);
    assertThat(world.all(versions).getLast().getValue().toStringUtf8())
        .startsWith("{\"at\":\"")
        .endsWith(entries);
  }

  @Test
  void one_entry_can_be_json() {
    var codec = ConfigReader.entry("json", Codec.json(Limits.class));
    var json = registry.config("limits", codec);
    world.await(() ->
        assertThat(json.current().rejected())
            .contains("json: missing; add this entry to the configuration"));
    configuration.change(now -> Map.of("json", "{\"low\":1,\"high\":5}")).join();
    world.await(() -> assertThat(json.current().value()).contains(new Limits(1, 5)));
  }
}
