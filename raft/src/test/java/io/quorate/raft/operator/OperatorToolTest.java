package io.quorate.raft.operator;

import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.wal.WalConfig;
import io.quorate.harness.Ports;
import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftServer;
import io.quorate.raft.ServerConfig;
import io.quorate.raft.StateMachine;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.membership.MembershipChange;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.storage.RaftStoreConfig;
import io.quorate.raft.transport.grpc.GrpcTransport;
import io.quorate.raft.transport.grpc.GrpcTransportConfig;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the operator tool against nodes on the loopback interface, mainly its safety checks. */
@Timeout(300)
@Tag("integration")
final class OperatorToolTest {
  private record Node(
      RaftServer server, OperatorService service, GrpcTransport transport, PeerAddress address) {}

  private static final class Stateless implements StateMachine {
    @Override
    public byte[] apply(long index, ByteBuffer command) {
      throw new IllegalStateException("broken\u001b[2J");
    }

    @Override
    public View snapshot() {
      return out -> {};
    }

    @Override
    public void restore(InputStream in) {}
  }

  @TempDir Path root;
  private final Map<Integer, Node> nodes = new HashMap<>();

  @AfterEach
  void close() {
    nodes.values().forEach(node -> node.server.close());
  }

  private Node node(int id) {
    return requireNonNull(nodes.get(id));
  }

  /**
   * Starts a node on a reserved port, so that no other process listens there after the node is
   * closed.
   */
  private void start(int id, Membership members) {
    GrpcTransport transport =
        new GrpcTransport(
            GrpcTransportConfig.builder("test", id, new PeerAddress("127.0.0.1", Ports.reserve()))
                .build());
    RaftServer server =
        RaftServer.open(
            ServerConfig.of(id, root.resolve("node-" + id)).transferTimeout(Duration.ZERO),
            new RaftStoreConfig(WalConfig.defaults().segmentBytes(1 << 20), 0),
            transport);
    nodes.put(
        id,
        new Node(
            server,
            OperatorService.start(server, transport),
            transport,
            new PeerAddress("127.0.0.1", transport.port())));
    CoreConfig core =
        CoreConfig.builder(id)
            .electionTimeout(Duration.ofSeconds(5))
            .diskStallLimit(Duration.ofMinutes(1))
            .build();
    RaftNode node =
        server.join(ReplicaConfig.of(core, 0).commandBytesMax(1024), members, new Stateless());
    if (members.voters().size() == 1) {
      node.campaign();
      node.read(() -> 0).join();
    }
  }

  private void startThree() {
    start(1, Membership.of(1));
    for (int id = 2; id <= 3; id++) {
      start(id, Membership.NONE);
      assertThat(run("add @1 --node " + id + " --at @" + id))
          .isEqualTo("0 node " + id + " is a voter");
    }
    assertThat(run("status @3 --wait"))
        .startsWith("0 group 0: node 1 leads, healthy; failures tolerated: 1");
  }

  @Test
  void a_large_id_is_given_and_shown_in_hexadecimal_too() {
    start(1, Membership.of(1));
    assertThat(run("add @1 --learner --node 0xf3cfdf1fb4bcd63a --at 127.0.0.1:" + Ports.reserve()))
        .startsWith("0 ");
    assertThat(run("members @1"))
        .contains(Long.toUnsignedString(0xf3cfdf1fb4bcd63aL) + " (0xf3cfdf1fb4bcd63a)");
  }

  /**
   * Runs the tool and returns its exit code and output. {@code @N} stands for the address of node
   * N.
   */
  private String run(String command) {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(printed, true, UTF_8);
    List<String> words =
        Stream.of(command.split(" ", -1))
            .map(word ->
                word.startsWith("@")
                    ? node(Integer.parseInt(word.substring(1))).address.toString()
                    : word)
            .toList();
    return OperatorTool.run(words, Map.of(), out, out) + " " + printed.toString(UTF_8).strip();
  }

  @Test
  void commands_that_risk_quorum_or_data_require_an_explicit_flag() {
    startThree();
    node(3).server.close();
    assertThat(run("status @2"))
        .startsWith("1 ")
        .contains("1 of 3 voters unreachable for", "the next failure stops this group");
    assertThat(run("remove @2 --node 2 --timeout 20"))
        .startsWith("1 raft: unsafe")
        .contains("only [1] of the voters [1, 3]", "--risk-losing-quorum");
    assertThat(run("transfer @2 --node 3")).startsWith("1 raft: refused").contains("one of [2]");
    assertThat(run("drop @2")).startsWith("1 raft: unsafe").contains("--risk-losing-data");
    await().until(node(2).service::isReady); // A probe fails if it takes 2 s.
    assertThat(run("remove @1 --node 2 --risk-losing-quorum --timeout 2"))
        .startsWith("1 raft: unfinished");
    assertThat(node(2).service.operator().status().failuresTolerated()).isNegative();
    assertThat(node(2).service.isReady()).isFalse();
    await().until(node(2).service::isAlive);
    node(1).server.close();
    assertThat(run("status @2")).contains("no leader: start the voters");
    assertThat(run("drop @2 --risk-losing-data")).isEqualTo("0 group 0 is dropped on node 2");
  }

  /**
   * Blocks the consensus thread in a continuation of {@code status()}. Retries if the future was
   * already complete, because the continuation then runs on the calling thread.
   */
  private static void blockConsensusThread(RaftNode node, CompletableFuture<Void> until) {
    Thread caller = Thread.currentThread();
    await()
        .until(() -> {
          CompletableFuture<Boolean> isElsewhere = new CompletableFuture<>();
          var unused =
              node.status()
                  .thenRun(() -> {
                    isElsewhere.complete(!Thread.currentThread().equals(caller));
                    if (isElsewhere.join()) {
                      until.join();
                    }
                  });
          return isElsewhere.join();
        });
  }

  /** Runs a command on node {@code at} while node {@code late} is temporarily unresponsive. */
  private String runWhileUnresponsive(int late, int at, String command) {
    CompletableFuture<Void> resume = new CompletableFuture<>();
    CompletableFuture<String> printed;
    try {
      blockConsensusThread(node(late).server.nodes().getFirst(), resume);
      printed = CompletableFuture.supplyAsync(() -> run(command), Thread::startVirtualThread);
      for (int i = 0; i < 2; i++) { // Each takes as long as an attempt of the command.
        assertThat(run("status @" + at))
            .startsWith("1 ")
            .contains("node " + late + " does not answer");
      }
    } finally {
      resume.complete(null);
    }
    return printed.join();
  }

  private void startWithLearner() {
    start(1, Membership.of(1));
    start(2, Membership.NONE);
    assertThat(run("add @1 --node 2 --at @2 --learner")).isEqualTo("0 node 2 is a learner");
  }

  @Test
  void a_slow_learner_is_retried_before_a_promotion_is_rejected() {
    startWithLearner();
    assertThat(runWhileUnresponsive(2, 1, "promote @1 --node 2")).isEqualTo("0 node 2 is a voter");
  }

  @ParameterizedTest
  @CsvSource({"remove @1 --node 2, 0 node 2 is removed", "transfer @1 --node 3, 0 node 3 leads"})
  void a_slow_voter_is_retried_before_a_command_is_rejected(String command, String printed) {
    startThree();
    assertThat(runWhileUnresponsive(3, 1, command)).startsWith(printed);
  }

  @Test
  void a_slow_leader_is_retried_before_a_drop_is_rejected() {
    startWithLearner();
    // Promotion ensures that the node has a log; an empty node is dropped without consulting the
    // leader.
    assertThat(run("promote @1 --node 2")).isEqualTo("0 node 2 is a voter");
    assertThat(run("remove @1 --node 2")).startsWith("0 node 2 is removed");
    assertThat(runWhileUnresponsive(1, 2, "drop @2")).isEqualTo("0 group 0 is dropped on node 2");
  }

  @Test
  void a_wrong_node_is_not_added_and_an_unreachable_one_is_not_promoted() {
    start(1, Membership.of(1));
    start(2, Membership.of(2));
    assertThat(run("add @1 --node 7 --at @2"))
        .contains("refused: this address belongs to node test/2, not to node test/7");
    assertThat(run("add @1 --node 7 --at @1")).contains("already belongs to node 1");
    assertThat(run("add @1 --node 2 --at @2 --timeout 10")).contains("node 2 already has entries");
    assertThat(run("remove @1 --node 1 --risk-losing-quorum")).contains("the last voter");
    assertThat(run("promote @1 --node 2")).contains("2 is not a member");
    assertThat(run("status @1 --group 4")).contains("group: 4 is not joined");
    node(2).server.close();
    assertThat(run("add @1 --node 18446744073709551615 --at @2"))
        .startsWith("0 ")
        .contains("until then it has no vote");
    assertThat(run("members @1 --json"))
        .contains("\"id\":\"18446744073709551615\"", "\"kind\":\"joining\"");
    await().until(node(1).service::isReady);
  }

  @Test
  void a_node_restarted_at_a_new_address_learns_of_members_added_meanwhile() {
    startThree();
    node(3).server.close();
    start(4, Membership.NONE);
    assertThat(run("add @2 --node 4 --at @4")).startsWith("0 ");
    start(3, Membership.NONE);
    assertThat(run("add @4 --node 3 --at @3")).startsWith("0 node 3 is a voter, at");
    assertThat(run("status @3 --wait")).startsWith("0 ").contains(node(4).address.toString());
  }

  @Test
  void a_snapshot_is_refused_on_a_removed_node_and_warns_without_a_leader() {
    startWithLearner();
    start(3, Membership.NONE);
    assertThat(run("add @1 --node 3 --at @3")).startsWith("0 ");
    assertThat(run("snapshot @2")).startsWith("0 /");
    assertThat(run("remove @1 --node 3")).startsWith("0 ");

    await()
        .until(
            () -> run("snapshot @3"),
            text -> text.startsWith("1 raft: refused: node 3 was removed"));
    node(1).server.close();
    assertThat(run("snapshot @2")).startsWith("0 warning: no leader").endsWith(".snapshot");
  }

  @Test
  void status_names_a_waiting_empty_node_and_a_refused_non_member() {
    start(1, Membership.of(1));
    start(2, Membership.of(1, 2, 4));
    start(3, Membership.of(3));
    node(1).transport.peers(Map.of(2L, node(2).address, 3L, node(3).address));
    List.of(2, 3).forEach(id -> node(id).transport.peers(Map.of(1L, node(1).address)));
    node(3)
        .server
        .nodes()
        .getFirst()
        .changeMembership(List.of(new MembershipChange.AddLearner(1)))
        .join();

    await()
        .until(
            () -> run("status @2"),
            text -> text.contains("node 2 is empty, and founds no group beside that of node 1"));
    await()
        .until(
            () -> run("status @1"),
            text -> text.contains("node 3 is not a member, has the history"));
    assertThat(run("add @1 --node 2 --at @2")).isEqualTo("0 node 2 is a voter");
    assertThat(run("status @2")).doesNotContain("is empty");
  }

  @Test
  void a_stopped_node_reports_the_cause_and_fails_the_liveness_check() {
    start(1, Membership.of(1));
    assertThatThrownBy(() -> node(1).server.nodes().getFirst().propose(new byte[1]).join())
        .hasMessageContaining("unknown");
    assertThat(run("status @1"))
        .contains("has stopped (java.lang.IllegalStateException: broken [2J)");
    assertThat(node(1).service.isAlive()).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "status|ADDRESS: missing",
        "status host|address: 'host'",
        "stop @1|command: stop",
        "remove @1|--node: missing",
        "remove @1 --node 0|--node: 0",
        "drop @1 --node 2|--node: not an option of drop",
        "drop @1 --risk-losing-data=no|--risk-losing-data: no",
        "drop @1 --group=65536|--group: 65536",
        "status @1 --cert c|--key: missing"
      })
  void the_error_identifies_the_invalid_argument(String command, String message) {
    start(1, Membership.NONE);
    assertThat(run(command)).startsWith("2 quorate raft: " + message);
  }

  @Test
  void a_damaged_snapshot_of_an_idle_node_is_replaced_before_it_is_returned() throws IOException {
    start(1, Membership.of(1));
    Path file = Path.of(node(1).service.operator().snapshot());
    byte[] intact = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(intact, intact.length / 2));
    assertThat(Path.of(node(1).service.operator().snapshot())).hasBinaryContent(intact);
  }
}
