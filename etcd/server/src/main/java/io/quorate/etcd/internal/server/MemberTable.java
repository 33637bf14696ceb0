package io.quorate.etcd.internal.server;

import io.quorate.etcd.api.Member;
import io.quorate.etcd.internal.machine.EtcdMachine;
import io.quorate.raft.membership.Membership;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The names and URLs of the cluster's members. It merges the initial configuration with the
 * attributes that members have published through the log.
 */
final class MemberTable {
  /**
   * The id of a pseudo-member whose name stores the cluster id. The cluster id is a hash of the
   * initial membership, so members that join later cannot compute it and read it from this entry.
   */
  private static final long CLUSTER_ID_ENTRY = 0;

  private final EtcdMachine machine;
  private final List<Member> initial;

  /** This member. Its client URLs are added once the port is bound. */
  private volatile Member localMember;

  private volatile List<Member> published = List.of();
  private volatile long cluster;
  private volatile boolean learnsCluster;

  MemberTable(EtcdMachine machine, List<Member> initial, long self, long cluster) {
    this.cluster = cluster;
    this.machine = machine;
    this.initial = initial;
    localMember = initial.stream().filter(each -> each.getID() == self).findFirst().orElseThrow();
  }

  void setClientUrls(List<String> clientUrls) {
    localMember = localMember.toBuilder().clearClientURLs().addAllClientURLs(clientUrls).build();
  }

  Member localMember() {
    return localMember;
  }

  boolean contains(long id) {
    return id != CLUSTER_ID_ENTRY
        && Stream.concat(initial.stream(), published.stream()).anyMatch(each -> each.getID() == id);
  }

  /**
   * Returns the members of a Raft configuration, ordered by id. Call on the state machine's thread.
   */
  List<Member> all(Membership membership) {
    Map<Long, Member> known = new HashMap<>();
    Stream.of(initial, machine.members(), List.of(localMember))
        .flatMap(List::stream)
        .forEach(each -> known.put(each.getID(), each));
    Stream<Long> ids =
        membership.members().isEmpty()
            ? initial.stream().map(Member::getID)
            : Arrays.stream(membership.members().toArray()).boxed();
    return ids.sorted(Long::compareUnsigned)
        .map(id ->
            known.getOrDefault(id, Member.getDefaultInstance()).toBuilder()
                .setID(id)
                .setIsLearner(isLearner(membership, id))
                .build())
        .toList();
  }

  /**
   * Returns whether etcd's API reports a member as a learner. A new voter is a Raft learner while
   * it catches up, but is reported as a voter.
   */
  static boolean isLearner(Membership membership, long id) {
    return membership.learners().contains(id) && !membership.promoting().contains(id);
  }

  /** Caches the published members for other threads. Call on the state machine's thread. */
  void refresh() {
    published = machine.members();
    if (learnsCluster && !published.isEmpty() && published.getFirst().getID() == CLUSTER_ID_ENTRY) {
      cluster = Long.parseLong(published.getFirst().getName());
    }
  }

  void learnCluster() {
    learnsCluster = true;
  }

  long cluster() {
    return cluster;
  }

  Member clusterEntry() {
    return Member.newBuilder().setID(CLUSTER_ID_ENTRY).setName(Long.toString(cluster)).build();
  }

  /** Returns whether the replicated state has this member's current name and URLs. */
  boolean isPublished() {
    return machine.members().contains(localMember);
  }
}
