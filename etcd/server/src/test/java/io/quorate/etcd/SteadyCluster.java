package io.quorate.etcd;

import static io.quorate.testsupport.Await.await;

import io.quorate.core.wal.WalConfig;
import io.quorate.etcd.api.Member;
import io.quorate.etcd.internal.UnsyncedDisk;
import io.quorate.etcd.internal.machine.Quota;
import io.quorate.etcd.internal.server.EtcdMember;
import io.quorate.etcd.internal.server.EtcdServer;
import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftServer;
import io.quorate.raft.ServerConfig;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.core.Role;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.storage.RaftStoreConfig;
import io.quorate.raft.transport.local.LocalNetwork;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Three members, of which the first leads until it transfers leadership. In an {@link EtcdCluster},
 * a stall of the JVM of less than a second can cause an election.
 */
final class SteadyCluster implements AutoCloseable {
  private static final Duration STALL_MAX = Duration.ofSeconds(30);
  private static final List<Member> MEMBERS =
      LongStream.of(1, 2, 3).mapToObj(id -> Member.newBuilder().setID(id).build()).toList();

  private final LocalNetwork network = new LocalNetwork();
  private final List<EtcdMember> members = new ArrayList<>();

  SteadyCluster(Path directory) throws IOException {
    for (Member each : MEMBERS) {
      members.add(start(each.getID(), directory.resolve("node" + each.getID())));
    }
    RaftNode first = members.getFirst().node();
    await("node 1 leads")
        .until(() -> {
          Role role = first.role().role();
          if (role == Role.FOLLOWER || role == Role.PRE_CANDIDATE) {
            first.campaign();
          }
          return role == Role.LEADER;
        });
  }

  private EtcdMember start(long id, Path directory) throws IOException {
    return EtcdMember.start(
        new EtcdServer.Identity(1, id, MEMBERS, STALL_MAX, Quota.defaultBytes()),
        RaftServer.open(
            ServerConfig.of(id, directory).transferTimeout(Duration.ZERO),
            RaftStoreConfig.defaults().wal(WalConfig.defaults().segmentBytes(16 << 20)),
            new UnsyncedDisk(directory.resolve("log")),
            network.transport(id)),
        CoreConfig.builder(id).electionTimeout(STALL_MAX).diskStallLimit(STALL_MAX).build(),
        Membership.of(1, 2, 3),
        EtcdServer.sockets(
            List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)), null));
  }

  int port(int node) {
    return members.get(node - 1).server().port();
  }

  @Override
  public void close() {
    members.forEach(EtcdMember::close);
  }
}
