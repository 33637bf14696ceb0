package io.quorate.etcd.process;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import io.quorate.raft.internal.grpc.Lineage;
import io.quorate.raft.transport.grpc.GrpcTransport;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines the lineage of a member that starts on an empty directory. The lineage identifies the
 * backup from which the cluster was restored, and is empty if there was none. The flags do not
 * contain it, so the member queries its peers.
 */
final class FirstStart {
  private static final Logger log = LoggerFactory.getLogger(FirstStart.class);
  private static final Duration RETRY = Duration.ofMillis(500);
  private static final int ATTEMPTS_PER_WARNING = 20;

  private FirstStart() {}

  /**
   * Returns the member file to store in the data directory. A member that joins an existing cluster
   * waits until a peer responds.
   *
   * @throws IOException if the member is to bootstrap a cluster, but some peers were restored from
   *     a backup and no lineage has a majority
   */
  static MemberFile decide(Flags flags, boolean isFounder, GrpcTransport transport, int peers)
      throws IOException {
    return isFounder ? bootstrap(flags, transport, peers) : join(flags, transport, peers);
  }

  private static MemberFile bootstrap(Flags flags, GrpcTransport transport, int peers)
      throws IOException {
    Collection<String> lineages = Lineage.ofPeers(transport).values();
    Optional<String> common = ofMajority(lineages, peers);
    if (lineages.stream().allMatch(String::isEmpty) || common.equals(Optional.of(""))) {
      return MemberFile.of(flags, "");
    }
    if (common.isEmpty()) {
      throw new IOException(
          "the data directory is empty, and some other members were restored from a snapshot."
              + " Restore the same snapshot on this member too, or start all restored members"
              + " before this one");
    }
    // The peers were restored, so join them instead of bootstrapping. As an initial voter with an
    // empty log, this member could help elect a leader that lacks the restored state.
    return MemberFile.of(flags.with(Map.of(Flags.CLUSTER_STATE, "existing")), common.get());
  }

  private static MemberFile join(Flags flags, GrpcTransport transport, int peers)
      throws IOException {
    for (int attempt = 0; !Thread.currentThread().isInterrupted(); attempt++) {
      Collection<String> lineages = Lineage.ofPeers(transport).values();
      Optional<String> common =
          lineages.stream().distinct().count() == 1
              ? lineages.stream().findAny()
              : ofMajority(lineages, peers);
      if (common.isPresent()) {
        return MemberFile.of(flags, common.get());
      }
      if (attempt % ATTEMPTS_PER_WARNING == 0) {
        log.warn(
            "etcd.join.waiting peers={} responding={}; start the members of --{}, and stop any that"
                + " were left out of a restore",
            peers,
            lineages.size(),
            Flags.CLUSTER);
      }
      LockSupport.parkNanos(RETRY.toNanos());
    }
    throw new InterruptedIOException("interrupted while waiting for the other members");
  }

  private static Optional<String> ofMajority(Collection<String> lineages, int peers) {
    return lineages.stream().collect(groupingBy(each -> each, counting())).entrySet().stream()
        .filter(each -> 2 * each.getValue() > peers)
        .map(Map.Entry::getKey)
        .findAny();
  }
}
