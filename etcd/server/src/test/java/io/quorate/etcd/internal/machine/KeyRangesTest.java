package io.quorate.etcd.internal.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.etcd.internal.store.KeyRange;
import io.quorate.testkit.seed.Seeds;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyRangesTest {
  private static final int KEYS = 12;

  @Test
  void a_union_has_the_keys_of_its_ranges() {
    Seeds.check(
        2_000,
        random -> {
          KeyRanges union = new KeyRanges();
          List<KeyRange> ranges = new ArrayList<>();
          for (int left = random.below(8); left > 0; left--) {
            byte[] from = {(byte) random.below(KEYS)};
            byte[] to = {(byte) random.below(KEYS)}; // May give an empty range; 0 is unbounded.
            KeyRange range = KeyRange.of(from, to);
            ranges.add(range);
            KeyRanges one = new KeyRanges();
            one.add(range);
            union.addAll(one);
          }
          for (byte key = 0; key < KEYS; key++) {
            byte[] bytes = {key};
            assertThat(union.contains(bytes))
                .as("%s in %s", key, ranges)
                .isEqualTo(ranges.stream().anyMatch(range -> range.contains(bytes)));
          }
        });
  }
}
