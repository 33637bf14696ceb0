package io.quorate.raft;

import static io.quorate.raft.Group.get;
import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.raft.internal.storage.SnapshotStore;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.membership.MembershipChange;
import io.quorate.raft.storage.SnapshotDamagedException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores backups on real servers, with the tool and by copying, and with an operator's slips. */
@Timeout(300)
@Tag("integration")
class BackupTest {
  @TempDir Path files;

  /** Returns the backup of a group with one voter, whose directory stays in {@code old}. */
  static Path backUp(Path files) throws IOException {
    try (Group group = Group.of(files.resolve("old"), 1)) {
      group.put("tea");
      group.node(1).snapshot();
      await().until(() -> get(group.node(1).status()).snapshot().index() > 0);
      String name = SnapshotStore.fileName(get(group.node(1).status()).snapshot());
      return Files.copy(files.resolve("old/node-1/snapshots-0").resolve(name), files.resolve(name));
    }
  }

  static Path copy(Path backup, Path node) throws IOException {
    return Files.copy(
        backup, Files.createDirectories(node.resolve("snapshots-0")).resolve(backup.getFileName()));
  }

  private static byte[] truncate(Path file) throws IOException {
    byte[] rest = Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) - 30);
    Files.write(file, rest);
    return rest;
  }

  private String restore(Path backup, String directory, String node, String... more) {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(printed, true, UTF_8);
    String[] words = {"" + backup, "" + files.resolve(directory), "--group", "0", "--node", node};
    return RestoreTool.run(
            Stream.of(words, more).flatMap(Stream::of).toArray(String[]::new), out, out)
        + " "
        + printed.toString(UTF_8);
  }

  private Group withoutNodes(String directory) {
    return new Group(files.resolve(directory), Membership.NONE, config -> config, config -> config);
  }

  private void assertEveryStartIsRefused(String directory, String message) {
    for (int start = 0; start < 2; start++) {
      try (Group group = withoutNodes(directory)) {
        assertThatThrownBy(() -> group.start(1, Membership.of(1)))
            .isInstanceOf(SnapshotDamagedException.class)
            .hasMessageContaining(message);
      }
    }
  }

  @Test
  void restored_group_refuses_an_old_node_and_a_second_restore_and_takes_an_empty_node()
      throws IOException {
    Path backup = Files.move(backUp(files), files.resolve("monday.bak"));
    assertThat(restore(backup, "old/node-2", "2"))
        .startsWith("0 ")
        .contains("no other node", "warning: without --members");
    assertThat(restore(backup, "old/node-3", "3")).startsWith("0 ");
    try (Group group = withoutNodes("old")) {
      RaftNode restored = group.start(2);
      group.put("milk");
      for (long id : List.of(1L, 3L, 4L)) {
        group.change(new MembershipChange.AddLearner(id));
      }
      List.of(1L, 3L).forEach(group::start);
      group.start(4, Membership.of(2, 4, 5));
      assertThat(get(group.node(4).read(group.words(4)::words))).containsExactly("tea", "milk");
      for (long id : List.of(1L, 3L)) {
        assertThat(get(group.node(id).read(group.words(id)::words))).containsExactly("tea");
        assertThat(get(group.node(id).health()).identity())
            .isNotEqualTo(get(restored.health()).identity());
      }
      group.stop(4);
      assertThat(get(group.start(4).read(group.words(4)::words))).hasSize(2);
    }
  }

  @Test
  void tool_refuses_bad_input_before_it_changes_anything() throws IOException {
    Path backup = backUp(files);
    assertThat(restore(backup, "old/node-1", "1")).startsWith("1 group 0 already has data");
    assertThat(restore(backup, "old/node-1", "2")).startsWith("1 ").contains("belongs to node 1");
    assertThat(restore(backup, "new", "0")).startsWith("2 ").contains("--node: 0");
    assertThat(restore(files, "new", "1")).startsWith("1 FILE: ");
    assertThat(restore(backup, "new", "1", "--members=1,2"))
        .startsWith("2 ")
        .contains("--term: missing");
    assertThat(restore(backup, "new", "3", "--members=1,2", "--term=9"))
        .startsWith("2 ")
        .contains("--node: 3");
    assertThat(restore(backup, "new", "1", "--members=1,", "--term=9"))
        .startsWith("2 ")
        .contains("--members: 1,");
    assertThat(restore(backup, "new", "1", "--term=" + Long.MAX_VALUE)).startsWith("2 ");
    assertThat(restore(backup, "new", "1", "--term=1")).startsWith("1 --term: 1 (expected: > 1");
    assertThat(restore(backup, "new", "1", "--members=1", "--term=1")).startsWith("1 --term: 1");
    truncate(backup);
    assertThat(restore(backup, "new", "1")).startsWith("1 the backup is damaged");
    assertThat(files.resolve("new")).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void damaged_backup_is_kept_and_an_intact_copy_then_starts(boolean usesTool) throws IOException {
    Path backup = backUp(files);
    if (usesTool) {
      assertThat(restore(backup, "new/node-1", "1")).startsWith("0 ");
    } else {
      copy(backup, files.resolve("new/node-1"));
    }
    Path file = files.resolve("new/node-1/snapshots-0").resolve(backup.getFileName());
    byte[] intact = Files.readAllBytes(file);
    byte[] damaged = truncate(file);
    assertEveryStartIsRefused("new", "replace it with an intact copy");
    assertThat(file).hasBinaryContent(damaged);
    Files.write(file, intact);
    try (Group group = Group.of(files.resolve("new"), 1)) {
      assertThat(group.put("milk")).isEqualTo(2);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"monday.snapshot", "monday.bak"})
  void copied_backup_with_another_name_is_refused(String name) throws IOException {
    Path backup = backUp(files);
    copy(Files.copy(backup, files.resolve(name)), files.resolve("new/node-1"));
    assertEveryStartIsRefused("new", "(expected: " + backup.getFileName());
  }

  @Test
  void backup_of_another_group_is_refused_and_the_member_keeps_its_data() throws IOException {
    try (Group group = Group.of(files.resolve("new"), 1)) {
      group.put("coffee");
    }
    Path file = copy(backUp(files), files.resolve("new/node-1"));
    assertEveryStartIsRefused("new", "group identity");
    Files.delete(file);
    try (Group group = Group.of(files.resolve("new"), 1)) {
      assertThat(group.settled(1).get(1L)).containsExactly("coffee");
    }
  }

  @Test
  void backup_that_a_release_without_identities_has_restored_keeps_opening() throws IOException {
    Path file = copy(backUp(files), files.resolve("new/node-1"));
    try (Group group = Group.of(files.resolve("new"), 1)) {
      group.put("milk");
    }
    Files.delete(file.resolveSibling("identity"));
    for (int start = 0; start < 2; start++) {
      try (Group group = Group.of(files.resolve("new"), 1)) {
        await().until(() -> !get(group.node(1).health()).identity().isEmpty());
        assertThat(group.settled(2).get(1L)).containsExactly("tea", "milk");
      }
    }
  }

  @Test
  void the_same_restore_on_each_node_forms_one_group_without_another_attempt() throws IOException {
    Path backup = backUp(files);
    long term = 1L << 53;
    restore(backup, "new/node-1", "1", "--members=1,2,3", "--term=9");
    restore(backup, "new/node-2", "2", "--members=1,2,3", "--term=" + term);
    assertThat(restore(backup, "new/node-3", "3", "--members=3,2,1", "--term=" + term))
        .startsWith("0 ")
        .doesNotContain("warning");

    try (Group group = Group.of(files.resolve("new"), 1, 2, 3)) {
      assertThat(group.put("milk")).isEqualTo(2);
      assertThat(group.leader().role().term()).isGreaterThan(term);
      await().until(() -> get(group.node(1).health()).foreignPeers().size() == 2);
      assertThat(group.words(1).words()).doesNotContain("milk");
    }
  }

  @Test
  void a_restore_on_one_node_takes_a_term_too() throws IOException {
    restore(backUp(files), "new/node-1", "1", "--term=500");

    try (Group group = Group.of(files.resolve("new"), 1)) {
      assertThat(group.leader().role().term()).isEqualTo(501);
    }
  }
}
