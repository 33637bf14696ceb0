package io.quorate.compatibility;

import static io.quorate.compatibility.RaftGroupStore.GROUP;

import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftServer;
import io.quorate.raft.ServerConfig;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.operator.OperatorService;
import io.quorate.raft.operator.RaftOperator;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.storage.RaftStoreConfig;
import io.quorate.raft.transport.grpc.GrpcTransport;
import io.quorate.raft.transport.grpc.GrpcTransportConfig;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Compatibility data for an {@code addresses.json} in which an operator has set the addresses of
 * two learners. Node 2 had a different address in the configuration, and node 3 had none.
 *
 * <p>A later change of the configuration must replace both addresses. For node 2, that works only
 * if the JSON field {@code configured} is read correctly; node 3 also needs the field {@code
 * writer}.
 */
final class RaftAddressStore implements Store {
  /** The names of the fixture's ports. */
  private static final List<String> NAMES =
      List.of("own", "configured-2", "added-2", "added-3", "moved-2", "moved-3");

  static final int PORTS = NAMES.size();

  private static final Map<Long, String> ORIGINAL = Map.of(1L, "own", 2L, "configured-2");
  private static final Map<Long, String> CHANGED = Map.of(1L, "own", 2L, "moved-2", 3L, "moved-3");

  private static PeerAddress address(Fixture fixture, String name) {
    return new PeerAddress("127.0.0.1", fixture.ports.get(NAMES.indexOf(name)));
  }

  /** Starts a node that stops when {@code group} is closed. Node 1 is the only voter. */
  private static RaftOperator start(
      Fixture fixture, Fixture group, long id, Map<Long, String> configuration) {
    Map<Long, PeerAddress> peers = new HashMap<>();
    configuration.forEach((peer, name) -> peers.put(peer, address(fixture, name)));
    var network = GrpcTransportConfig.builder("shop", id, peers.get(id)).peers(peers);
    var transport = new GrpcTransport(network.build());
    var config = ServerConfig.of(id, fixture.directory.resolve("node-" + id));
    var server = group.closing(RaftServer.open(config, RaftStoreConfig.defaults(), transport));
    var service = group.closing(OperatorService.start(server, transport));
    RaftNode node =
        server.join(
            ReplicaConfig.of(CoreConfig.builder(id).electionTimeout(Fixture.LONG).build(), GROUP),
            id == 1 ? Membership.of(1) : Membership.NONE,
            new RaftGroupStore.Journal());
    if (id == 1) {
      node.campaign();
      node.read(() -> "elected").join();
    }
    return service.operator().group(GROUP).timeout(Duration.ofMinutes(2));
  }

  @Override
  public void write(Fixture fixture) {
    NAMES.forEach(name -> fixture.remember(name, address(fixture, name)));
    RaftOperator operator = start(fixture, fixture, 1, ORIGINAL);
    for (long id = 2; id <= 3; id++) {
      start(fixture, fixture, id, Map.of(id, "added-" + id));
      operator.addLearner(id, address(fixture, "added-" + id));
    }
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    Path file = fixture.directory.resolve("node-1/addresses.json");
    byte[] stored = Files.readAllBytes(file);
    for (var configuration : List.of(ORIGINAL, CHANGED)) {
      Files.write(file, stored); // The previous start may have rewritten it in today's format.
      try (Fixture group = ForkedGroupStore.group(fixture, "node-1")) {
        var members = start(fixture, group, 1, configuration).status().members();
        fixture.report(
            configuration.equals(ORIGINAL) ? "original" : "changed",
            members.stream().map(member -> member.address()).toList());
      }
    }
  }
}
