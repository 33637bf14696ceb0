package com.example.kv;

import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftServer;
import io.quorate.raft.ServerConfig;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.operator.OperatorService;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.session.SessionMachine;
import io.quorate.raft.transport.grpc.GrpcTransport;
import io.quorate.raft.transport.grpc.GrpcTransportConfig;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import org.slf4j.LoggerFactory;

/** One node of the store, configured by the environment variables that the README lists. */
public final class KvServer {
  private static final int GROUP = 0;
  private static final int SESSIONS_MAX = 10_000;

  private KvServer() {}

  public static void main(String[] args) {
    try {
      serve();
    } catch (Exception e) {
      LoggerFactory.getLogger(KvServer.class).error("kv.start.failed", e);
      System.exit(1); // A half-started node must not keep passing its liveness probe.
    }
  }

  private static void serve() throws Exception {
    long id = Long.parseLong(required("KV_ORDINAL")) + 1; // 0 is not a valid node ID.
    Path directory = Path.of(required("KV_DIRECTORY"));
    String bind = optional("KV_BIND").orElse("127.0.0.1");
    PeerAddress advertised = PeerAddress.parse(required("KV_ADDRESS"));
    var apiAddress = new InetSocketAddress(bind, Integer.parseInt(required("KV_API_PORT")));
    Map<Long, PeerAddress> peers = new HashMap<>();
    for (String peer : required("KV_PEERS").split(",", -1)) {
      peers.put(peers.size() + 1L, PeerAddress.parse(peer.strip()));
    }

    var store = new RocksStore(directory.resolve("rocksdb"));
    var transport =
        new GrpcTransport(
            GrpcTransportConfig.builder("kv", id, new PeerAddress(bind, advertised.port()))
                .peers(peers)
                .build());
    RaftServer raft = RaftServer.open(ServerConfig.of(id, directory.resolve("raft")), transport);
    OperatorService.start(raft, transport, advertised);
    RaftNode node =
        raft.join(
            replica(id),
            initialMembers(id, peers.keySet()),
            SessionMachine.durable(store, SESSIONS_MAX));
    Server api =
        NettyServerBuilder.forAddress(apiAddress)
            .addService(new KvService(node, store))
            .build()
            .start();
    var scheduler = Executors.newSingleThreadScheduledExecutor();
    LeaderJob.schedule(node, scheduler);

    Runnable shutdown =
        () -> {
          scheduler.shutdown();
          api.shutdown();
          raft.close(); // Transfers leadership first.
          store.close();
        };
    Runtime.getRuntime().addShutdownHook(new Thread(shutdown));
    api.awaitTermination();
  }

  /** After the first deployment, an empty node must wait for the group instead of founding one. */
  private static Membership initialMembers(long id, Set<Long> founders) {
    return optional("KV_BOOTSTRAP").orElse("").equals("true") && founders.contains(id)
        ? Membership.of(founders.stream().mapToLong(Long::longValue).toArray())
        : Membership.NONE;
  }

  private static ReplicaConfig replica(long id) {
    var core = CoreConfig.builder(id);
    optional("KV_RETAIN_BYTES").map(Long::parseLong).ifPresent(core::retainBytesMax);
    var replica = ReplicaConfig.of(core.build(), GROUP);
    return optional("KV_SNAPSHOT_BYTES")
        .map(Long::parseLong)
        .map(replica::snapshotBytes)
        .orElse(replica);
  }

  private static Optional<String> optional(String name) {
    return Optional.ofNullable(System.getenv(name));
  }

  private static String required(String name) {
    return optional(name).orElseThrow(() -> new IllegalArgumentException(name + " is not set"));
  }
}
