package io.quorate.etcd.process;

import static java.util.stream.Collectors.joining;

import io.quorate.raft.core.Status;
import io.quorate.raft.quorum.NodeIds;
import io.quorate.raft.transport.grpc.GrpcTransport;
import io.quorate.raft.transport.grpc.PeerRefusal;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that peers reject this member because they belong to a different cluster, and reports the
 * likely causes to the operator.
 */
final class RefusalWatch {
  private static final Logger log = LoggerFactory.getLogger(RefusalWatch.class);
  private static final String CAUSE =
      "they belong to another cluster. Only some members were restored from a snapshot, or they"
          + " were restored from different ones, or --initial-cluster-token differs. To add a"
          + " member to the running majority, start it on an empty data directory. To restore the"
          + " cluster, stop all members and restore the same snapshot on each";

  private final GrpcTransport transport;
  private final CompletableFuture<String> excluded = new CompletableFuture<>();
  private volatile NodeIds logged = NodeIds.none();

  RefusalWatch(GrpcTransport transport) {
    this.transport = transport;
  }

  /**
   * Completes with a message for the operator once a majority of the voters rejects this member.
   */
  CompletableFuture<String> excluded() {
    return excluded;
  }

  void check(Status status) {
    NodeIds voters = status.membership().voters();
    NodeIds refusing =
        voters.filter(id -> transport.refusedBy(id).equals(Optional.of(PeerRefusal.OTHER_CLUSTER)));
    if (2 * refusing.size() > voters.size() && status.leader() == 0) {
      excluded.complete("the members " + hex(refusing) + " refuse this member: " + CAUSE);
    } else if (!refusing.isEmpty() && !refusing.equals(logged)) {
      log.error("etcd.peers.refused members={}; {}", hex(refusing), CAUSE);
    }
    logged = refusing;
  }

  private static String hex(NodeIds ids) {
    return Arrays.stream(ids.toArray()).mapToObj(Long::toHexString).collect(joining(","));
  }
}
