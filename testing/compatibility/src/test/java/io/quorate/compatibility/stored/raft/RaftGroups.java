package io.quorate.compatibility.stored.raft;

import static io.quorate.compatibility.stored.Readers.TIMEOUT;

import io.quorate.core.wal.WalConfig;
import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftServer;
import io.quorate.raft.ServerConfig;
import io.quorate.raft.StateMachine;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.core.Status;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.session.SessionMachine;
import io.quorate.raft.storage.RaftStoreConfig;
import io.quorate.raft.transport.Transport;
import io.quorate.raft.transport.local.LocalNetwork;
import io.quorate.raft.txlog.TransactionTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Three nodes with three groups each: a counter, a counter with sessions, and a transaction log.
 */
final class RaftGroups implements AutoCloseable {
  static final int COUNTER = 0;
  static final int SESSIONS = 1;
  static final int TRANSACTIONS = 7;
  static final List<Integer> GROUPS = List.of(COUNTER, SESSIONS, TRANSACTIONS);

  static final RaftStoreConfig STORAGE =
      RaftStoreConfig.defaults().wal(WalConfig.defaults().segmentBytes(64 << 10).freeBytesMin(0));

  /** One node's replicas of the groups. */
  record Member(
      RaftServer server,
      List<RaftNode> nodes,
      Counter counter,
      Counter counted,
      SessionMachine sessions,
      TransactionTable table) {

    RaftNode node(int group) {
      return nodes.get(GROUPS.indexOf(group));
    }
  }

  private final LocalNetwork network = new LocalNetwork();
  private final List<Member> members = new ArrayList<>();

  Member member(long id) {
    return members.get((int) id - 1);
  }

  /** Starts the next node. */
  Member start(Path directory, Membership first) {
    long id = members.size() + 1L;
    Member member = start(id, directory.resolve("node-" + id), network.transport(id), first);
    members.add(member);
    return member;
  }

  static Member start(long id, Path directory, Transport transport, Membership first) {
    ServerConfig config = ServerConfig.of(id, directory).transferTimeout(Duration.ofSeconds(1));
    RaftServer server = RaftServer.open(config, STORAGE, transport);
    Counter counter = new Counter();
    Counter counted = new Counter();
    SessionMachine sessions = new SessionMachine(counted, 3);
    TransactionTable table = new TransactionTable();
    List<StateMachine> machines = List.of(counter, sessions, new SessionMachine(table, 8));
    List<RaftNode> nodes = new ArrayList<>();
    for (int i = 0; i < machines.size(); i++) {
      CoreConfig core = core(id, Duration.ofMillis(1500));
      ReplicaConfig replica = ReplicaConfig.of(core, GROUPS.get(i)).commandBytesMax(12 << 10);
      nodes.add(server.join(replica, first, machines.get(i)));
    }
    return new Member(server, nodes, counter, counted, sessions, table);
  }

  static CoreConfig core(long id, Duration electionTimeout) {
    return CoreConfig.builder(id)
        .electionTimeout(electionTimeout)
        .heartbeatInterval(Duration.ofMillis(100))
        .diskStallLimit(TIMEOUT)
        .messageBytesMax(256 << 10)
        .retainBytesMax(2 << 10)
        .build();
  }

  static Status status(RaftNode node) throws Exception {
    return node.status().get(60, TimeUnit.SECONDS);
  }

  @Override
  public void close() {
    members.forEach(member -> member.server().close());
  }
}
