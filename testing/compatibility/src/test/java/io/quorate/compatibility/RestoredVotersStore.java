package io.quorate.compatibility;

import static io.quorate.compatibility.Fixture.bytes;
import static io.quorate.compatibility.RaftGroupStore.GROUP;
import static io.quorate.compatibility.RaftGroupStore.NODE;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.compatibility.RaftGroupStore.Journal;
import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftServer;
import io.quorate.raft.RecoverTool;
import io.quorate.raft.RestoreTool;
import io.quorate.raft.ServerConfig;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.storage.RaftStoreConfig;
import io.quorate.raft.transport.local.LocalNetwork;
import java.nio.file.Path;
import java.util.List;

/**
 * The directories that {@code raft restore --members} and {@code raft recover} leave with {@code
 * --term}. Each release restores one of two voters, which form a group only if both releases derive
 * the same identity from the backup and the arguments.
 */
final class RestoredVotersStore implements Store {
  private static final String TERM = "--term=1800000000";

  /** Returns the identity that the tool prints. */
  private static String restore(Fixture fixture, long node) throws Exception {
    Path backup = ForkedGroupStore.backup(fixture);
    Path directory = fixture.directory.resolve("node-" + node);
    String output =
        ForkedGroupStore.run(
            RestoreTool.class, backup, directory, "--node=" + node, "--members=3,4", TERM);
    return output.replaceFirst("(?s).*identity (\\p{XDigit}+).*", "$1");
  }

  private static RaftNode start(Fixture fixture, LocalNetwork network, long node, Journal journal) {
    var config = ServerConfig.of(node, fixture.directory.resolve("node-" + node));
    var core = CoreConfig.builder(node).build();
    return fixture
        .closing(RaftServer.open(config, RaftStoreConfig.defaults(), network.transport(node)))
        .join(ReplicaConfig.of(core, GROUP), Membership.NONE, journal);
  }

  @Override
  public void write(Fixture fixture) throws Exception {
    ForkedGroupStore.createBackup(fixture);
    fixture.remember("identity", restore(fixture, 3));
    try (Fixture group = ForkedGroupStore.group(fixture, "recovered")) {
      ForkedGroupStore.start(group, new Journal()).propose(bytes("stored")).join();
    }
    Path directory = fixture.directory.resolve("recovered/raft");
    ForkedGroupStore.run(RecoverTool.class, directory, "--force-members=" + NODE, TERM);
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    assertThat(restore(fixture, 4)).as("identity").isEqualTo(fixture.recall("identity"));
    var network = new LocalNetwork();
    var journal = new Journal();
    RaftNode earlier = start(fixture, network, 3, journal);
    // Without the second voter, no election can have changed the term.
    fixture.report("term", earlier.status().join().hardState().term());
    for (RaftNode voter : List.of(earlier, start(fixture, network, 4, new Journal()))) {
      await("leader").until(() -> voter.read(() -> true).exceptionally(noLeader -> false).get());
      String members = RaftGroupStore.members(voter.status().join().membership());
      fixture.report(voter.health().join().identity(), members);
    }
    fixture.report("state", journal.text());

    try (Fixture group = ForkedGroupStore.group(fixture, "recovered")) {
      RaftNode node = ForkedGroupStore.start(group, new Journal());
      fixture.report("recovered", node.propose(bytes("new")).join(), "term", node.role().term());
    }
  }
}
