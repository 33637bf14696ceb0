package io.quorate.compatibility.stored.raft;

import static io.quorate.compatibility.stored.Fixture.bytes;
import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.time.Timers;
import io.quorate.core.wal.WalConfig;
import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftServer;
import io.quorate.raft.ServerConfig;
import io.quorate.raft.StateMachine;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.core.Status;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.membership.MembershipChange;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.session.SessionClient;
import io.quorate.raft.session.SessionMachine;
import io.quorate.raft.storage.RaftStoreConfig;
import io.quorate.raft.transport.local.LocalNetwork;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A Raft group with commands, a session and a learner both in its snapshot and in its log. */
public final class RaftGroupStore implements Store {
  static final long NODE = 7;
  static final int GROUP = 5;

  /** Concatenates its commands, and returns the text so far. */
  static final class Journal implements StateMachine {
    private String text = "";

    @Override
    public byte[] apply(long index, ByteBuffer command) {
      text += "[" + UTF_8.decode(command) + "]";
      return bytes(text);
    }

    @Override
    public View snapshot() {
      byte[] state = bytes(text);
      return out -> out.write(state);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      text = "restored" + new String(in.readAllBytes(), UTF_8);
    }
  }

  /**
   * Starts the only voter of a group. During {@link #read}, the node holds no election until {@link
   * #elect}.
   */
  public static RaftNode join(Fixture fixture, StateMachine machine) {
    return join(fixture, open(fixture), machine);
  }

  static RaftServer open(Fixture fixture) {
    var config = ServerConfig.of(NODE, fixture.directory.resolve("raft"));
    var store = new RaftStoreConfig(WalConfig.defaults().segmentBytes(8 << 20), 2L << 20);
    return fixture.closing(RaftServer.open(config, store, new LocalNetwork().transport(NODE)));
  }

  static RaftNode join(Fixture fixture, RaftServer server, StateMachine machine) {
    var core =
        CoreConfig.builder(NODE)
            .heartbeatInterval(Duration.ofMillis(20))
            .electionTimeout(fixture.isWriting ? Duration.ofMillis(200) : Fixture.LONG)
            .build();
    return server.join(
        ReplicaConfig.of(core, GROUP).commandBytesMax(64 << 10), Membership.of(NODE), machine);
  }

  /** Waits until the node leads. */
  public static void elect(Fixture fixture, RaftNode node) {
    if (!fixture.isWriting) {
      node.campaign();
    }
    node.read(() -> "elected").join();
  }

  /** Takes a snapshot, and waits until it is stored. */
  public static void snapshot(RaftNode node) {
    long applied = node.status().join().commitIndex();
    node.snapshot();
    await("snapshot").until(() -> node.status().join().snapshot().index() >= applied);
  }

  @Override
  public void write(Fixture fixture) {
    RaftNode node = join(fixture, new SessionMachine(new Journal(), 10));
    elect(fixture, node);
    append(fixture, node, "in-snapshot", 8);
    snapshot(node);
    append(fixture, node, "in-log", 9);
  }

  private static void append(Fixture fixture, RaftNode node, String name, long learner) {
    node.propose(SessionMachine.plain(bytes("plain " + name))).join();
    node.changeMembership(List.of(new MembershipChange.AddLearner(learner))).join();
    callInSession(fixture, node, name);
  }

  /** Makes two calls, and remembers the last encoded command, which {@link #read} repeats. */
  static void callInSession(Fixture fixture, RaftNode node, String name) {
    Function<byte[], CompletableFuture<byte[]>> propose =
        command -> {
          fixture.remember(name, HexFormat.of().formatHex(command));
          return node.propose(command);
        };
    var session = SessionClient.open(propose, Timers.system(name), Fixture.LONG).join();
    session.call(bytes("first " + name)).join();
    session.call(bytes("second " + name)).join();
  }

  @Override
  public void read(Fixture fixture) throws IOException {
    RaftNode node = join(fixture, new SessionMachine(new Journal(), 10));
    Status stored = node.status().join();
    SnapshotMark mark = stored.snapshot();
    fixture.report("term", stored.hardState().term(), "vote", stored.hardState().vote());
    fixture.report("snapshot", mark.index(), "term", mark.term(), members(mark.membership()));
    fixture.report("last index", stored.lastIndex());
    elect(fixture, node);
    fixture.report(members(node.status().join().membership()));
    for (String name : List.of("in-snapshot", "in-log")) {
      byte[] reply = node.propose(HexFormat.of().parseHex(fixture.recall(name))).join();
      fixture.report("duplicate", SessionMachine.plainResult(reply));
    }
    byte[] reply = node.propose(SessionMachine.plain(bytes("new"))).join();
    fixture.report("state", SessionMachine.plainResult(reply));
  }

  static String members(Membership members) {
    return "voters %s learners %s"
        .formatted(
            Arrays.toString(members.voters().toArray()),
            Arrays.toString(members.learners().toArray()));
  }
}
