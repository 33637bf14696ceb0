package io.quorate.compatibility.stored.raft;

import static io.quorate.compatibility.stored.Readers.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.harness.Ports;
import io.quorate.raft.RaftNode;
import io.quorate.raft.operator.GroupReport;
import io.quorate.raft.storage.OtherNodeException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Three nodes of a named cluster that an operator has assembled, and that were killed together.
 * They find each other only by their stored addresses. The first node also has an idle group, whose
 * entries were rewritten behind those of the busy one, and has dropped a third group.
 */
public final class OperatedCluster implements Store {
  private static final int BUSY = 0;
  private static final int QUIET = 1;
  private static final int DROPPED = 2;
  private static final Pattern ADDRESS =
      Pattern.compile("(\"node\":\"(\\d)\",\"address\":\"127.0.0.1:)\\d+");

  @Override
  public void read(Fixture fixture) throws Exception {
    Path directory = fixture.directory;
    int[] ports = {0, Ports.reserve(), Ports.reserve(), Ports.reserve()};
    for (int id = 1; id <= 3; id++) {
      move(directory.resolve("node-" + id).resolve("addresses.json"), ports);
    }
    fixture.report("as node 2: " + refusal(OperatedNode.CLUSTER, 2, directory.resolve("node-1")));
    fixture.report("in another cluster: " + refusal("other", 1, directory.resolve("node-1")));
    List<OperatedNode> nodes = new ArrayList<>();
    try {
      List<Counter> counters = List.of(new Counter(), new Counter(), new Counter());
      for (int id = 1; id <= 3; id++) {
        Path its = directory.resolve("node-" + id);
        OperatedNode node = OperatedNode.start(OperatedNode.CLUSTER, id, its, ports[id]);
        nodes.add(node);
        fixture.report(
            "node %d has the groups %s".formatted(id, new TreeSet<>(node.server().groups())));
        node.join(BUSY, counters.get(id - 1));
      }
      OperatedNode first = nodes.getFirst();
      for (GroupReport.Member member : first.operator().awaitHealthy().members()) {
        fixture.report(
            "node %s is a %s, in doubt %s"
                .formatted(member.id(), member.kind(), member.node().inDoubt()));
      }
      for (int id = 1; id <= 3; id++) {
        RaftNode node = nodes.get(id - 1).server().node(BUSY);
        fixture.report(
            "node %d counts to %d".formatted(id, get(node.read(counters.get(id - 1)::total))));
      }
      Counter quiet = new Counter();
      fixture.report(
          "the quiet group counts to " + get(first.join(QUIET, quiet).read(quiet::total)));
      Counter anew = new Counter();
      fixture.report(
          "the dropped one begins at " + get(first.join(DROPPED, anew).read(anew::total)));
    } finally {
      nodes.forEach(OperatedNode::close);
    }
  }

  /** Replaces the stored ports, which another program may be using. */
  private static void move(Path file, int[] ports) throws Exception {
    Matcher found = ADDRESS.matcher(Files.readString(file));
    assertThat(found.find()).as(String.valueOf(file.getFileName() + ": no address")).isTrue();
    Files.writeString(file, found.replaceAll(at -> "$1" + ports[Integer.parseInt(at.group(2))]));
  }

  private static String refusal(String cluster, long id, Path directory) throws Exception {
    try (OperatedNode wrong = OperatedNode.start(cluster, id, directory, Ports.reserve())) {
      return "it opens";
    } catch (OtherNodeException refused) {
      return "refused";
    }
  }
}
