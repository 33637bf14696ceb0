package io.quorate.etcd;

import io.quorate.core.wal.FileSystemDisk;
import io.quorate.core.wal.WalConfig;
import io.quorate.etcd.api.Member;
import io.quorate.etcd.internal.HeapShare;
import io.quorate.etcd.internal.ServerOptions;
import io.quorate.etcd.internal.UnsyncedDisk;
import io.quorate.etcd.machine.Quota;
import io.quorate.etcd.server.EtcdMember;
import io.quorate.etcd.server.EtcdServer;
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
 * Where a member of a cluster in this process lives.
 *
 * @param id 1 to {@code members}
 * @param members how many there are
 * @param directory of its data
 * @param isDurable whether what it acknowledges is fsynced
 * @param network that connects it with the others
 * @param heap the memory of its cluster
 */
record MemberSpec(
    long id, int members, Path directory, boolean isDurable, LocalNetwork network, HeapShare heap) {
  static final String HOST = "127.0.0.1";

  /** That of an etcd with its defaults: clients see it in the shortest time of a lease. */
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

  /** Messages within a process take no time, and a new cluster waits so long for its leader. */
  private static final Duration ELECTION_TIMEOUT_HERE = Duration.ofMillis(300);

  private static final Duration HEARTBEAT_HERE = Duration.ofMillis(50);

  /** Small segments: a new log is filled with zeros before the first write. */
  private static final RaftStoreConfig STORE =
      RaftStoreConfig.defaults().wal(WalConfig.defaults().segmentBytes(16 << 20));

  /**
   * Starts the member on the loopback interface.
   *
   * @param port 0 for a free one
   */
  EtcdMember start(int port) throws IOException {
    ServerConfig config = ServerConfig.of(id, directory).handoverPatience(Duration.ZERO);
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
                .electionTimeout(ELECTION_TIMEOUT_HERE)
                .heartbeatInterval(HEARTBEAT_HERE)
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
