package io.quorate.etcd.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.etcd.Client;
import io.quorate.etcd.api.ClusterGrpc;
import io.quorate.etcd.api.MemberAddRequest;
import io.quorate.etcd.api.StatusRequest;
import io.quorate.harness.Command;
import io.quorate.raft.RecoverTool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(600)
@Tag("integration")
class RestoreTest {
  private static final int NODES = 3;
  @TempDir private Path directory;
  private Members members;

  @BeforeEach
  void choosePorts() {
    members = new Members(directory);
  }

  @AfterEach
  void stop() {
    members.close();
  }

  private EtcdProcess start(int node) throws IOException {
    return members.start(node, NODES, "--unsafe-no-fsync");
  }

  /** Starts a cluster, and returns a backup that lacks its last write. */
  private Path bootstrapAndBackUp() throws IOException {
    for (int node = 0; node < NODES; node++) {
      start(node);
    }
    members.put(0, "key", "saved");
    members.put(2, "key", "saved");
    Path backup = members.save(2);
    members.put(0, "key", "later");
    return backup;
  }

  private void restore(Path backup, int node) throws IOException {
    members.wipe(node);
    members.restore(backup, node, NODES);
  }

  @Test
  void a_snapshot_can_be_restored_into_a_new_cluster() throws Exception {
    members.start(0, 1);
    members.put(0, "key", "value");
    Path file = members.save(0);
    members.wipe(0);
    for (int node = 0; node < NODES; node++) {
      int each = node;
      assertThat(members.restore(file, node, NODES)).endsWith(": restored revision 2, 1 keys");
      assertThatThrownBy(() -> members.restore(file, each, NODES))
          .hasMessageContaining("(expected: a directory that does not exist yet)");
      members.startWith(node);
    }
    for (int node = 0; node < NODES; node++) {
      assertThat(members.get(node, "key")).isEqualTo("value");
      try (Client client = members.client(node)) {
        assertThat(client.put("key", "value")).isEqualTo(3 + node);
      }
    }
  }

  @Test
  void a_damaged_snapshot_is_refused() throws Exception {
    Path file = directory.resolve("file");
    Files.write(file, new byte[544]);
    List<String> arguments = List.of(file.toString(), "--data-dir=" + directory.resolve("new"));
    assertThatThrownBy(() -> Restore.run(arguments)).hasMessageContaining("damaged");
    assertThatThrownBy(() -> Restore.run(List.of("missing")))
        .hasMessageStartingWith("restore: 'missing' (expected: a file");
    assertThat(directory.resolve("new")).doesNotExist();
  }

  @Test
  void a_member_that_is_restored_alone_is_refused_and_can_rejoin_empty() throws Exception {
    restore(bootstrapAndBackUp(), 2);
    assertThat(start(2).excluded().get())
        .contains(members.hexId(0), members.hexId(1), "start it on an empty data directory");
    members.wipe(2);
    start(2);
    assertThat(members.get(2, "key")).isEqualTo("later");
  }

  @Tag("long")
  @Test
  void an_old_member_is_refused_by_the_restored_majority_and_can_rejoin_empty() throws Exception {
    Path backup = bootstrapAndBackUp();
    members.close();
    restore(backup, 0);
    restore(backup, 1);
    List<EtcdProcess> restored = List.of(start(0), start(1));
    members.put(0, "since", "the restore");
    assertThat(start(2).excluded().get()).contains("restored from a snapshot");
    members.put(1, "still", "available");

    for (int round = 0;
        round < 2;
        round++) { // As an unknown member, and as one that lost its disk.
      members.wipe(2);
      start(2);
      assertThat(members.get(2, "key")).isEqualTo("saved");
      assertThat(members.get(2, "since")).isEqualTo("the restore");
      assertThat(members.operator(0).awaitHealthy().failuresTolerated()).isOne();
    }
    assertThat(restored).allSatisfy(each -> assertThat(each.excluded()).isNotDone());
  }

  @Tag("long")
  @Test
  void members_that_are_restored_from_different_snapshots_do_not_mix() throws Exception {
    Path first = bootstrapAndBackUp();
    Path second = members.save(0);
    members.close();
    restore(first, 0);
    restore(second, 1);
    restore(second, 2);
    EtcdProcess odd = start(0);
    start(1);
    start(2);
    assertThat(odd.excluded().get()).contains("restored from different ones");
    assertThat(members.get(1, "key")).isEqualTo("later");
  }

  @Tag("long")
  @Test
  void an_empty_member_does_not_bootstrap_if_its_only_running_peer_was_restored() throws Exception {
    Path backup = bootstrapAndBackUp();
    members.close();
    restore(backup, 0);
    start(0);
    members.wipe(1);
    assertThatThrownBy(() -> start(1)).hasMessageContaining("Restore the same snapshot");
    assertThat(members.data(1)).doesNotExist();
  }

  private void addMember(int node) throws IOException {
    var add = MemberAddRequest.newBuilder().addPeerURLs(members.peer(node)).build();
    try (Client client = members.client(0)) {
      ClusterGrpc.newBlockingStub(client.channel).memberAdd(add);
    }
    members.start(node, node + 1, "--initial-cluster-state=existing");
    assertThat(members.operator(0).awaitHealthy().problems()).isEmpty();
  }

  @Tag("long")
  @Test
  void a_restored_cluster_takes_new_members_which_restart_without_flags() throws Exception {
    Path backup = bootstrapAndBackUp();
    members.close();
    members.wipe(0);
    members.restore(backup, 0, 1);
    members.startWith(0);
    assertThat(members.get(0, "key")).isEqualTo("saved");
    members.wipe(1);
    addMember(1);
    members.close();
    members.startWith(0);
    members.startWith(1);
    assertThat(members.get(1, "key")).isEqualTo("saved");
    assertThat(clusterId(1)).isEqualTo(clusterId(0));
  }

  private long clusterId(int node) {
    return members
        .eventually(node, client -> client.maintenance().status(StatusRequest.getDefaultInstance()))
        .getHeader()
        .getClusterId();
  }

  @Tag("long")
  @Test
  void the_last_member_recovers_a_cluster_that_has_lost_its_majority() throws Exception {
    bootstrapAndBackUp();
    members.close();
    members.wipe(1);
    members.wipe(2);
    Command.java(RecoverTool.class)
        .with(members.data(0), "--group", "0", "--force-members", "0x" + members.hexId(0))
        .runSuccessfully();
    members.startWith(0);
    assertThat(members.get(0, "key")).isEqualTo("later");
    addMember(1);
    assertThat(members.get(1, "key")).isEqualTo("later");
  }

  @Test
  void a_restored_directory_with_a_damaged_snapshot_does_not_start_and_keeps_it() throws Exception {
    members.start(0, 1);
    members.put(0, "key", "value");
    Path backup = members.save(0);
    members.wipe(0);
    members.restore(backup, 0, 1);
    Path file = members.data(0).resolve("snapshots-0/%016x-%016x.snapshot".formatted(1, 1));
    byte[] intact = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(intact, intact.length - 60));
    for (int start = 0; start < 2; start++) {
      assertThatThrownBy(() -> members.startWith(0)).hasMessageContaining("an intact copy");
      assertThat(file).hasSize(intact.length - 60);
    }
    Files.write(file, intact);
    members.startWith(0);
    assertThat(members.get(0, "key")).isEqualTo("value");
  }
}
