package io.quorate.compatibility.stored.raft;

import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import java.nio.file.Path;
import java.util.Map;

/**
 * Nodes just after {@code restore --members --term} and {@code recover --term}. A restored group's
 * identity derives from the arguments, so a voter that a later release restores must get the same.
 */
public final class RestoredVoters implements Store {
  private static final long TERM = 1_800_000_000;

  private static void restore(Path directory, int id) throws Exception {
    Path backup = directory.resolve("backup");
    Path target = directory.resolve("node-" + id);
    ForkedGroups.restore(backup, target, "--node", id, "--members=4,5", "--term", TERM);
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    Path directory = fixture.directory;
    try (var node = GrpcNode.alone(directory.resolve("recovered"))) {
      node.lead();
      fixture.report(describe("the recovered node", node));
    }
    restore(directory, 5);
    var table = Map.of(4L, GrpcNode.freeAddress(), 5L, GrpcNode.freeAddress());
    try (var four = new GrpcNode(4, directory.resolve("node-4"), table);
        var five = new GrpcNode(5, directory.resolve("node-5"), table)) {
      fixture.report(describe("the node restored then", four));
      fixture.report(describe("the node restored now", five));
    }
  }

  private static String describe(String name, GrpcNode node) throws Exception {
    return "%s counts %d in group %s, %s the given term"
        .formatted(name, node.total(), node.identity(), node.term() > TERM ? "above" : "not above");
  }
}
