package io.quorate.etcd.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the store with a reference model that keeps one sorted map per revision. */
class KeySpaceTest {
  private static final int REVISIONS = 1_500;
  private static final int KEYS = 60;

  private final KeySpace keys = new KeySpace();

  /** For each revision, the expected value, create revision, version and lease of each key. */
  private final List<TreeMap<String, String>> model =
      new ArrayList<>(List.of(new TreeMap<>(), new TreeMap<>()));

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private static String describe(Version version) {
    return "%s created %d number %d lease %d"
        .formatted(text(version.value()), version.created(), version.number(), version.lease());
  }

  private void change(Random random) {
    Changes changes = keys.change();
    long revision = keys.latest().revision() + 1;
    TreeMap<String, String> next = new TreeMap<>(model.getLast());
    for (int i = random.nextInt(3); i >= 0; i--) {
      String key = "k" + random.nextInt(KEYS);
      if (random.nextInt(4) == 0) {
        String end = "k" + random.nextInt(KEYS);
        KeyRange range = new KeyRange(bytes(key), bytes(end));
        long expected = next.keySet().stream().filter(each -> range.contains(bytes(each))).count();
        assertThat(changes.delete(range)).hasSize((int) expected);
        next.keySet().removeIf(each -> range.contains(bytes(each)));
      } else {
        String before = next.get(key);
        long created = revision;
        long number = 1;
        if (before != null) {
          String[] words = before.split(" ");
          created = Long.parseLong(words[2]);
          number = Long.parseLong(words[4]) + 1;
        }
        changes.put(bytes(key), bytes("v" + revision), i);
        next.put(key, "v%d created %d number %d lease %d".formatted(revision, created, number, i));
      }
    }
    boolean isChanged = !changes.written().isEmpty();
    keys.commit(changes);
    assertThat(keys.latest().revision()).isEqualTo(isChanged ? revision : revision - 1);
    if (isChanged) {
      model.add(next);
    }
  }

  private static Map<String, String> read(Store store, KeyRange range, long revision) {
    Map<String, String> found = new TreeMap<>();
    store.visit(
        range,
        revision,
        key -> {
          found.put(text(key.key()), describe(key));
          return true;
        });
    return found;
  }

  private void check(Store store) {
    for (long at = Math.max(1, store.compacted()); at <= store.revision(); at++) {
      assertThat(read(store, KeyRange.ALL, at))
          .as("revision %d", at)
          .isEqualTo(model.get((int) at));
    }
    assertThat(store.size()).isEqualTo(model.get((int) store.revision()).size());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void every_revision_stays_readable_until_it_is_compacted(long seed) throws IOException {
    Random random = new Random(seed);
    for (int i = 0; i < REVISIONS; i++) {
      change(random);
      if (random.nextInt(200) == 0) {
        Store latest = keys.latest();
        keys.compact(random.nextLong(Math.max(0, latest.compacted()) + 1, latest.revision() + 1));
        check(keys.latest());
      }
      if (random.nextInt(3) == 0) {
        keys.reclaim(random.nextInt(20));
      }
    }
    check(keys.latest());
    while (keys.reclaim(100)) {}
    check(keys.latest());
    check(copy(keys.latest()));
    KeyRange range = new KeyRange(bytes("k2"), bytes("k4"));
    assertThat(keys.latest().count(range))
        .isEqualTo(read(keys.latest(), range, keys.latest().revision()).size());
  }

  private static byte[] written(Store store) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StoreCodec.write(store, new DataOutputStream(out));
    return out.toByteArray();
  }

  private static Store copy(Store store) throws IOException {
    return StoreCodec.read(new DataInputStream(new ByteArrayInputStream(written(store))));
  }

  @Test
  void a_snapshot_has_the_same_bytes_whether_memory_was_reclaimed_or_not() throws IOException {
    Random random = new Random(4);
    for (int i = 0; i < REVISIONS; i++) {
      change(random);
    }
    keys.compact(REVISIONS / 2);
    byte[] before = written(keys.keep());
    assertThat(keys.reclaim(Integer.MAX_VALUE)).as("while a snapshot pins the store").isFalse();
    keys.release();
    long bytes = keys.latest().bytes();
    while (keys.reclaim(7)) {}
    assertThat(keys.latest().bytes()).isLessThan(bytes * 2 / 3);
    assertThat(written(keys.latest())).isEqualTo(before);
    assertThat(written(copy(keys.latest()))).isEqualTo(before);
  }

  @Test
  void all_memory_is_freed_once_all_is_deleted_and_compacted() {
    Random random = new Random(5);
    for (int i = 0; i < REVISIONS; i++) {
      change(random);
    }
    Changes last = keys.change();
    last.delete(KeyRange.ALL);
    keys.commit(last);
    keys.compact(keys.latest().revision());
    while (keys.reclaim(10)) {}
    assertThat(keys.latest().bytes()).isZero();
    assertThat(KeyTree.size(keys.latest().keys)).isZero();
  }

  @Test
  void a_prefix_range_ends_at_the_next_possible_prefix() {
    assertThat(KeyRange.prefix(bytes("a\u00ff\u00ff")).to()).isEqualTo(bytes("b"));
    assertThat(KeyRange.prefix(bytes("\u00ff")).to()).isNull();
    assertThat(KeyRange.only(bytes("a")).isSingle()).isTrue();
    assertThat(KeyRange.prefix(bytes("a")).isSingle()).isFalse();
  }
}
