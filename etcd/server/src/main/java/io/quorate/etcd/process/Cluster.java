package io.quorate.etcd.process;

import io.quorate.etcd.api.Member;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The initial cluster configuration, as given by the flags.
 *
 * @param id the cluster id
 * @param self the id of this member
 * @param members all members, with their names and peer URLs
 */
record Cluster(long id, long self, List<Member> members) {

  static Cluster of(Flags flags) {
    String name = flags.get(Flags.NAME);
    String text =
        flags.isSet(Flags.CLUSTER)
            ? flags.get(Flags.CLUSTER)
            : name + "=" + flags.get(Flags.ADVERTISE_PEER_URLS).replace(",", "," + name + "=");
    Map<String, List<String>> urls = new LinkedHashMap<>();
    for (String each : text.split(",")) {
      int equals = each.indexOf('=');
      if (equals < 1) {
        throw flags.wrong(Flags.CLUSTER, "name=URL, separated by commas");
      }
      String url = each.substring(equals + 1).strip();
      Urls.of(flags, Flags.CLUSTER, url);
      urls.computeIfAbsent(each.substring(0, equals).strip(), key -> new ArrayList<>()).add(url);
    }
    List<String> own = urls.get(name);
    if (own == null) {
      throw flags.wrong(Flags.CLUSTER, "a member with the name '%s'".formatted(name));
    }
    List<String> advertised = Urls.of(flags, Flags.ADVERTISE_PEER_URLS).texts();
    if (!own.stream().sorted().toList().equals(advertised.stream().sorted().toList())) {
      throw flags.wrong(
          Flags.ADVERTISE_PEER_URLS,
          "%s, the URLs of '%s' in --%s".formatted(own, name, Flags.CLUSTER));
    }
    String token = flags.get(Flags.CLUSTER_TOKEN);
    Map<Long, Member> members = new LinkedHashMap<>();
    urls.forEach((each, peerUrls) -> {
      long id = MemberIds.member(peerUrls, token);
      members.put(id, Member.newBuilder().setID(id).setName(each).addAllPeerURLs(peerUrls).build());
    });
    if (members.size() < urls.size()) {
      throw flags.wrong(Flags.CLUSTER, "different URLs for each member");
    }
    return new Cluster(
        MemberIds.cluster(members.keySet()),
        MemberIds.member(own, token),
        List.copyOf(members.values()));
  }

  /** Returns a copy in which this member has the given name. */
  Cluster renamed(String name) {
    return new Cluster(
        id,
        self,
        members.stream()
            .map(each -> each.getID() == self ? each.toBuilder().setName(name).build() : each)
            .toList());
  }

  Membership voters() {
    return Membership.of(members.stream().mapToLong(Member::getID).toArray());
  }

  Map<Long, PeerAddress> peers() {
    Map<Long, PeerAddress> peers = new HashMap<>();
    for (Member each : members) {
      URI url = URI.create(each.getPeerURLs(0));
      peers.put(each.getID(), new PeerAddress(Urls.host(url), url.getPort()));
    }
    return peers;
  }
}
