package io.quorate.etcd.server;

import io.quorate.etcd.api.Member;
import io.quorate.etcd.machine.EtcdMachine;
import io.quorate.raft.membership.Membership;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The members of the cluster: those it was started with, and what each has told about itself since.
 */
final class MemberTable {
  /**
   * No member has this id. What is published under it has the id of the cluster as its name: later
   * members cannot compute that.
   */
  private static final long CLUSTER = 0;

  private final EtcdMachine machine;
  private final List<Member> initial;

  /** This member, as soon as its port is known. */
  private volatile Member here;

  private volatile List<Member> published = List.of();
  private volatile long cluster;
  private volatile boolean learnsCluster;

  MemberTable(EtcdMachine machine, List<Member> initial, long self, long cluster) {
    this.cluster = cluster;
    this.machine = machine;
    this.initial = initial;
    here = initial.stream().filter(each -> each.getID() == self).findFirst().orElseThrow();
  }

  void listensOn(List<String> clientUrls) {
    here = here.toBuilder().clearClientURLs().addAllClientURLs(clientUrls).build();
  }

  Member here() {
    return here;
  }

  boolean contains(long id) {
    return id != CLUSTER
        && Stream.concat(initial.stream(), published.stream()).anyMatch(each -> each.getID() == id);
  }

  /** On the state machine's thread. */
  List<Member> all(Membership now) {
    Map<Long, Member> known = new HashMap<>();
    Stream.of(initial, machine.members(), List.of(here))
        .flatMap(List::stream)
        .forEach(each -> known.put(each.getID(), each));
    Stream<Long> ids =
        now.members().isEmpty()
            ? initial.stream().map(Member::getID)
            : Arrays.stream(now.members().toArray()).boxed();
    return ids.sorted(Long::compareUnsigned)
        .map(
            id ->
                known.getOrDefault(id, Member.getDefaultInstance()).toBuilder()
                    .setID(id)
                    .setIsLearner(isLearner(now, id))
                    .build())
        .toList();
  }

  /** Raft's learners include new voters that are catching up; those of etcd do not. */
  static boolean isLearner(Membership now, long id) {
    return now.learners().contains(id) && !now.promoting().contains(id);
  }

  /** Reads what has been published; on the state machine's thread. */
  void refresh() {
    published = machine.members();
    if (learnsCluster && !published.isEmpty() && published.getFirst().getID() == CLUSTER) {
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
    return Member.newBuilder().setID(CLUSTER).setName(Long.toString(cluster)).build();
  }

  /** Whether the others know what this member has to tell. */
  boolean isPublished() {
    return machine.members().contains(here);
  }
}
