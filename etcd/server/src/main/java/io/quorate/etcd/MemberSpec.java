package io.quorate.etcd;

import io.quorate.core.wal.FileSystemDisk;
import io.quorate.core.wal.WalConfig;
import io.quorate.etcd.api.Member;
import io.quorate.etcd.internal.HeapShare;
import io.quorate.etcd.internal.ServerOptions;
import io.quorate.etcd.internal.UnsyncedDisk;
import io.quorate.etcd.internal.machine.Quota;
import io.quorate.etcd.internal.server.EtcdMember;
import io.quorate.etcd.internal.server.EtcdServer;
import io.quorate.raft.RaftServer;
import io.quorate.raft.ServerConfig;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.storage.RaftStoreConfig;
import io.quorate.raft.transport.local.LocalNetwork;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;

/**
 * The settings with which a member of an in-process cluster is started and restarted.
 *
 * @param id the member id, from 1 to {@code members}
 * @param members the cluster size
 * @param directory the data directory
 * @param isDurable whether writes are fsynced before they are acknowledged
 * @param network the in-process network between the members
 * @param heap the cluster's heap accounting
 */
record MemberSpec(
    long id, int members, Path directory, boolean isDurable, LocalNetwork network, HeapShare heap) {
  static final String HOST = "127.0.0.1";

  /** etcd's default election timeout, from which the minimum lease TTL is derived. */
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

  /**
   * The timeout that Raft actually uses. It is short, because in-process messages have almost no
   * latency and a new cluster waits this long for its first leader.
   */
  private static final Duration RAFT_ELECTION_TIMEOUT = Duration.ofMillis(300);

  private static final Duration RAFT_HEARTBEAT_INTERVAL = Duration.ofMillis(50);

  /** Uses small segments for a fast start: a new segment is zero-filled before the first write. */
  private static final RaftStoreConfig STORE =
      RaftStoreConfig.defaults().wal(WalConfig.defaults().segmentBytes(16 << 20));

  /**
   * Starts the member on the loopback interface.
   *
   * @param port the client port, or 0 for any free port
   */
  EtcdMember start(int port) throws IOException {
    ServerConfig config = ServerConfig.of(id, directory).transferTimeout(Duration.ZERO);
    Path log = directory.resolve("log");
    RaftServer raft =
        RaftServer.open(
            config,
            STORE,
            isDurable ? new FileSystemDisk(log) : new UnsyncedDisk(log),
            network.transport(id));
    long[] ids = LongStream.rangeClosed(1, members).toArray();
    List<Member> all =
        LongStream.of(ids)
            .mapToObj(each -> Member.newBuilder().setID(each).setName("node" + each).build())
            .toList();
    EtcdMember member =
        EtcdMember.start(
            new EtcdServer.Identity(1, id, all, ELECTION_TIMEOUT, Quota.defaultBytes()),
            raft,
            CoreConfig.builder(id)
                .electionTimeout(RAFT_ELECTION_TIMEOUT)
                .heartbeatInterval(RAFT_HEARTBEAT_INTERVAL)
                .build(),
            Membership.of(ids),
            EtcdServer.sockets(
                List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)), null),
            ServerOptions.sharingHeap(heap));
    heap.started(id, member.machine().keys());
    member.server().advertise(List.of(endpoint(member)));
    return member;
  }

  void stop(EtcdMember member) {
    member.close();
    heap.stopped(id);
  }

  static String endpoint(EtcdMember member) {
    return "http://" + HOST + ":" + member.server().port();
  }
}
