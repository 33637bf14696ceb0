package io.quorate.raft;

import static io.quorate.raft.Group.get;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.Command;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.internal.IdentityStamp;
import io.quorate.raft.internal.storage.IdentityFile;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.transport.local.LocalNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that nodes of two groups with the same membership are kept apart, and that an upgraded
 * group acquires an identity.
 */
@Timeout(300)
@Tag("integration")
class GroupIdentityTest {
  @TempDir static Path templates;

  /** The state of the identity file on a node that has entries. */
  enum Stored {
    FINAL,
    /** Written by a release without identities. */
    NO_FILE,
    /** Left by a crash before the first write. */
    NONE,
    /** Created by a leader that was not known to have committed anything. */
    PROVISIONAL;

    void leaveIn(Path node) throws IOException {
      Path snapshots = node.resolve("snapshots-0");
      switch (this) {
        case FINAL -> {}
        case NO_FILE -> Files.delete(snapshots.resolve("identity"));
        case NONE -> IdentityFile.write(snapshots, IdentityStamp.NONE);
        case PROVISIONAL -> IdentityFile.write(snapshots, IdentityStamp.create(42));
      }
    }
  }

  private static void awaitOneIdentity(Group group) {
    await()
        .until(
            () ->
                group.nodes.values().stream()
                    .map(node -> get(node.health()).identity())
                    .collect(Collectors.toSet()),
            all -> all.size() == 1 && !all.contains(""));
  }

  /** Leaves the files of two groups, each named after the word that it has committed. */
  @BeforeAll
  static void fillTemplates() {
    for (String word : List.of("tea", "coffee")) {
      try (Group group = Group.of(templates.resolve(word), 1, 2, 3)) {
        group.put(word);
        group.settled(1);
        awaitOneIdentity(group);
      }
    }
  }

  private static void copy(String template, Path target) throws IOException {
    Command.of("cp", "-R", templates.resolve(template) + "/.", target).runSuccessfully();
  }

  @ParameterizedTest
  @EnumSource
  void node_of_another_group_is_refused_until_it_is_emptied(Stored identity, @TempDir Path files)
      throws Exception {
    copy("tea", files.resolve("home"));
    Path third = files.resolve("home/node-3");
    Files.move(third, files.resolve("lost"));
    copy("coffee/node-3", third);
    identity.leaveIn(third);
    try (Group group = Group.of(files.resolve("home"), 1, 2, 3)) {
      long lastIndex = get(group.node(3).status()).lastIndex();
      group.put("milk");
      await().until(() -> get(group.node(3).health()).foreignPeers().equals(Set.of(1L, 2L)));
      assertThat(get(group.node(3).status()).lastIndex()).isEqualTo(lastIndex);
      assertThat(group.words(3).words()).isEmpty();

      group.stop(3);
      Files.move(third, files.resolve("foreign"));
      group.start(3, Membership.NONE);
      assertThat(group.settled(2)).containsEntry(3L, List.of("tea", "milk"));
      awaitOneIdentity(group);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"NONE", "PROVISIONAL"})
  void member_that_crashed_before_storing_the_identity_rejoins(Stored identity, @TempDir Path files)
      throws Exception {
    copy("tea", files);
    identity.leaveIn(files.resolve("node-3"));
    try (Group group = Group.of(files, 1, 2, 3)) {
      group.put("milk");
      awaitOneIdentity(group);
      assertThat(group.settled(2)).containsEntry(3L, List.of("tea", "milk"));
    }
  }

  /** Starts many one-node groups at once, so that the writes of their identities queue up. */
  private static RaftServer serverWithNewGroups(Path directory) {
    RaftServer server =
        RaftServer.open(
            ServerConfig.of(1, directory), Group.STORAGE, new LocalNetwork().transport(1));
    for (int group = 0; group < 16; group++) {
      server.join(
          ReplicaConfig.of(CoreConfig.builder(1).build(), group),
          Membership.of(1),
          new Group.Words());
    }
    server.nodes().forEach(RaftNode::campaign);
    for (RaftNode node : server.nodes()) {
      await().until(() -> get(node.status()).commitIndex() > 0);
    }
    return server;
  }

  @Test
  void closing_right_after_the_first_commit_stores_the_identity(@TempDir Path files) {
    RaftServer server = serverWithNewGroups(files);
    List<Path> directories = server.groups().stream().map(server::snapshotDirectory).toList();
    server.close();
    assertThat(directories)
        .isNotEmpty()
        .allSatisfy(each -> assertThat(IdentityStamp.isFinal(IdentityFile.read(each))).isTrue());
  }

  @Test
  void nodes_with_entries_but_no_identity_agree_on_one(@TempDir Path files) throws Exception {
    copy("tea", files);
    List<String> words = new ArrayList<>(List.of("tea"));
    // An upgrade, and then a crash before two nodes have stored the new identity.
    for (int nodesWithout : List.of(3, 2)) {
      for (int id = 1; id <= nodesWithout; id++) {
        Files.deleteIfExists(files.resolve("node-" + id + "/snapshots-0/identity"));
      }
      try (Group group = Group.of(files, 1, 2, 3)) {
        group.node(1).campaign();
        awaitOneIdentity(group);
        words.add("milk " + nodesWithout);
        group.put(words.getLast());
        assertThat(group.settled(words.size()).values()).containsOnly(words);
      }
    }
  }
}
