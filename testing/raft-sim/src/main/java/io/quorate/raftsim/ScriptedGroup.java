package io.quorate.raftsim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.quorate.raft.StateMachine;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.core.Role;
import io.quorate.raft.internal.replica.Replica;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raftsim.disk.DiskHabits;
import io.quorate.raftsim.internal.disk.WalDisk;
import io.quorate.raftsim.internal.invariant.Judge;
import io.quorate.raftsim.internal.net.SimNetwork;
import io.quorate.raftsim.internal.node.Counts;
import io.quorate.raftsim.internal.node.SimNode;
import io.quorate.raftsim.internal.world.World;
import io.quorate.raftsim.net.NetworkHabits;
import io.quorate.raftsim.node.NodeHabits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** The nodes 1 to 3 of a group without random faults, which a scenario drives step by step. */
final class ScriptedGroup {
  static final long ELECTION_NANOS = 80_000_000;
  private static final int WAIT_TIMEOUTS = 30;

  final SimNetwork network;
  final Judge invariantChecker;
  final List<SimNode> nodes = new ArrayList<>();
  private final Map<Long, TextMachine> machines = new HashMap<>();
  private final World world;
  private final SplittableRandom random;

  /** Starts the nodes. Whether their machines are durable depends only on the world's seed. */
  ScriptedGroup(World world, SplittableRandom random, Membership members) {
    this(world, random, members, new Judge(world));
  }

  ScriptedGroup(World world, SplittableRandom random, Membership members, Judge invariantChecker) {
    this.world = world;
    this.random = random;
    network = new SimNetwork(world, NetworkHabits.calm());
    this.invariantChecker = invariantChecker;
    boolean isDurable = world.stream("durable").nextBoolean();
    for (long id = 1; id <= 3; id++) {
      CoreConfig core =
          CoreConfig.builder(id)
              .electionTimeout(Duration.ofNanos(ELECTION_NANOS))
              .heartbeatInterval(Duration.ofNanos(ELECTION_NANOS / 4))
              .retainBytesMax(0)
              .build();
      nodes.add(
          new SimNode(
              world,
              network,
              invariantChecker,
              new Counts(),
              ReplicaConfig.of(core, 0),
              new WalDisk(world, random.nextLong(), DiskHabits.calm(), () -> false),
              SnapshotMark.beginning(members),
              member ->
                  machines.compute(
                      member.id(),
                      (node, old) ->
                          isDurable ? new TextMachine.Durable(member.store()) : new TextMachine()),
              NodeHabits.calm()));
    }
  }

  SimNode node(long id) {
    return nodes.get((int) id - 1);
  }

  SimNode leader() {
    return Collections.max(
        nodes, Comparator.comparing(each -> each.isUp() && each.status().role() == Role.LEADER));
  }

  long term() {
    return leader().status().hardState().term();
  }

  /** Retries a write until it is acknowledged, and returns the state machine's resulting text. */
  String write() {
    byte[] word = (random.nextInt(1_000_000) + " ").getBytes(UTF_8);
    return new String(retry("answers-writes", callback -> leader().propose(word, callback)), UTF_8);
  }

  /** Writes a few times, with snapshots and new terms in between. */
  String writeSeveral() {
    for (int i = random.nextInt(4); i > 0; i--) {
      write();
      if (random.nextBoolean()) {
        leader().onLoop(replica -> replica.transfer(0, new CompletableFuture<>()));
      } else {
        nodes.forEach(node -> node.onLoop(Replica::snapshotNow));
      }
      advance(1);
    }
    return write();
  }

  /** Returns the node's cluster ID, which is empty if it has none or is down. */
  static String identity(SimNode node) {
    return node.isUp() ? node.health().identity() : "";
  }

  /**
   * Proposes on every node a word that contains its cluster ID, so that a write which leaks into
   * another group can be detected.
   */
  void writeEverywhere(int timeouts) {
    for (int i = 0; i < timeouts; i++) {
      for (SimNode node : nodes) {
        if (!identity(node).isEmpty()) {
          String word = "#" + identity(node) + "." + random.nextInt(1_000) + " ";
          node.propose(word.getBytes(UTF_8), (_, _) -> {});
        }
      }
      advance(1);
    }
  }

  /** Returns the text in a node's state machine, read locally without consensus. */
  String text(SimNode node) {
    return requireNonNull(machines.get(node.id())).text;
  }

  /** Reads linearizably. */
  String read(SimNode node) {
    Function<StateMachine, byte[]> text = machine -> ((TextMachine) machine).text.getBytes(UTF_8);
    return new String(retry("answers-reads", callback -> node.read(text, callback)), UTF_8);
  }

  private byte[] retry(String invariant, Consumer<BiConsumer<byte[], Throwable>> call) {
    List<byte[]> results = new ArrayList<>();
    for (int i = 0; i < WAIT_TIMEOUTS && results.isEmpty(); i++) {
      call.accept((result, failure) -> {
        if (failure == null) {
          results.add(result);
        }
      });
      for (int step = 0; step < 8 && results.isEmpty(); step++) {
        world.runUntil(world.nowNanos() + ELECTION_NANOS / 8);
      }
    }
    require(!results.isEmpty(), invariant, "no call succeeds although a majority is available");
    return results.isEmpty() ? new byte[0] : results.getLast();
  }

  void advance(int timeouts) {
    world.runUntil(world.nowNanos() + timeouts * ELECTION_NANOS);
  }

  void require(boolean holds, String invariant, String violation) {
    if (!holds) {
      world.violate(invariant, violation);
    }
  }

  /** Delivers this group's messages to the running nodes of another one, in place of its own. */
  void connectTo(ScriptedGroup other) {
    other.nodes.stream().filter(SimNode::isUp).forEach(node -> network.join(node.id(), node));
  }
}
