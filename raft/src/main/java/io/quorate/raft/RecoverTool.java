package io.quorate.raft;

import io.quorate.core.internal.Internal;
import io.quorate.core.internal.cli.Arguments;
import io.quorate.core.internal.cli.Usage;
import io.quorate.raft.core.Restored;
import io.quorate.raft.internal.NodeIdText;
import io.quorate.raft.internal.storage.StoredReplica;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.quorum.NodeIds;
import io.quorate.raft.replica.ReplicaConfig;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;

/**
 * Command line tool that recovers a group which has permanently lost its quorum: it replaces the
 * group's voters with the surviving nodes (in etcd: {@code --force-new-cluster}).
 *
 * <pre>{@code
 * recover DIRECTORY --group N --force-members 1[,2...] [--term T]
 * }</pre>
 *
 * <p><b>Unsafe</b>, and a last resort. Entries that were committed but are not in this node's log
 * are lost, even if they were acknowledged to clients. The group gets a new identity, so it refuses
 * every other node that has the old data. Stop all nodes, run the tool on the one with the most
 * complete log, and start every other named node with an empty directory.
 *
 * <p>The tool appends a configuration with the named voters to this node's log, in a new term. From
 * then on it is a configuration like any other. The node becomes leader without the votes of the
 * other nodes, and promotes them to voters once they have started and caught up.
 *
 * <p>The tool leaves the node in its old group if it could not lead afterwards: its log is corrupt
 * or incomplete, it has not finished joining, or both {@code --force-members} and the voters of its
 * snapshot omit it. A recovered node does not take the lead once it has heard from a named member
 * that was recovered too. Empty one of the two, or stop it and restart the other.
 *
 * @hidden
 */
@Internal
public final class RecoverTool {
  private RecoverTool() {}

  /**
   * Exits with 0 if the group was recovered, 1 if the directory cannot be used, 2 for wrong usage.
   */
  public static void main(String[] arguments) {
    System.exit(run(arguments, System.out, System.err));
  }

  static int run(String[] arguments, PrintStream out, PrintStream err) {
    Usage usage = new Usage("raft recover");
    if (usage.printHelpIfAsked(List.of(arguments), out)) {
      return 0;
    }
    Path directory;
    int group;
    NodeIds voters;
    long term;
    try {
      Arguments parsed =
          Arguments.parse(
                  List.of(arguments), List.of("--group", "--force-members", "--term"), List.of())
              .eachOnce();
      directory = Path.of(parsed.expect("DIR").getFirst());
      group = (int) parsed.number("--group", 0, ReplicaConfig.GROUP_MAX);
      voters = NodeIdText.list("--force-members", parsed.required("--force-members"));
      term = StoppedNode.term(parsed);
    } catch (IllegalArgumentException wrong) {
      return usage.reject(wrong, err);
    }
    return StoppedNode.change(directory, group, new Force(group, voters, term), out, err);
  }

  /** Appends the configuration, and lets the node lead without the votes of the others. */
  private static final class Force implements StoppedNode.Change {
    private final int group;
    private final NodeIds voters;
    private final long termMin;
    private String done = "";

    Force(int group, NodeIds voters, long termMin) {
      this.group = group;
      this.voters = voters;
      this.termMin = termMin;
    }

    @Override
    public long write(StoredReplica replica) {
      Restored restored = replica.restored();
      Membership members = Membership.of(voters, NodeIds.none());
      long term = StoppedNode.termAfter(restored.hardState().term(), termMin);
      long index = restored.log().lastIndex() + 1;
      long last = replica.fork(voters, term, new SecureRandom().nextLong());
      done =
          "group %d: membership changed from %s to %s (index %d, term %d)%s"
              .formatted(
                  group,
                  restored.log().membership(),
                  members,
                  index,
                  term,
                  StoppedNode.afterFork(replica));
      return last;
    }

    @Override
    public String done() {
      return done;
    }
  }
}
