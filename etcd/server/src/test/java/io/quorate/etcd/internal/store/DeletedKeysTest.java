package io.quorate.etcd.internal.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeletedKeysTest {
  @Test
  void only_reads_of_the_past_visit_all_deleted_keys() {
    KeyTree.Node tree = null;
    for (int i = 0; i < 4_000; i++) {
      Version created = Version.put(("lock/" + i).getBytes(UTF_8), new byte[0], 0, 2, null);
      tree = KeyTree.put(tree, i == 1_234 ? created : created.deleted(3));
    }
    List<Version> present = new ArrayList<>();
    List<Version> past = new ArrayList<>();

    KeyTree.visit(tree, KeyRange.ALL, false, present::add);
    KeyTree.visit(tree, KeyRange.ALL, true, past::add);

    assertThat(present).hasSizeLessThan(30).filteredOn(Version::isLive).hasSize(1);
    assertThat(past).hasSize(4_000);
  }
}
