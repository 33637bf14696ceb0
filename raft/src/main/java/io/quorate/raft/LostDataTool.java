package io.quorate.raft;

import io.quorate.core.internal.Internal;
import io.quorate.core.internal.cli.Arguments;
import io.quorate.core.internal.cli.Usage;
import io.quorate.raft.internal.storage.StoredReplica;
import io.quorate.raft.replica.ReplicaConfig;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;

/**
 * Command line tool that marks a node as having lost data, for example after its directory was
 * restored from a backup. A node detects this automatically if it can reach a peer that recorded
 * one of its later starts; use the tool when no such peer is available.
 *
 * <pre>{@code
 * lost DIRECTORY --group N
 * }</pre>
 *
 * <p>The node then neither votes nor campaigns until the leader has readmitted it. If a majority of
 * the voters has lost data, there is no leader: see {@link RecoverTool}.
 *
 * @hidden
 */
@Internal
public final class LostDataTool {
  private LostDataTool() {}

  /**
   * Runs the tool. Exits with 0 on success, 1 if the directory cannot be used, and 2 for invalid
   * arguments.
   */
  public static void main(String[] arguments) {
    System.exit(run(arguments, System.out, System.err));
  }

  static int run(String[] arguments, PrintStream out, PrintStream err) {
    Usage usage = new Usage("raft lost");
    if (usage.printHelpIfAsked(List.of(arguments), out)) {
      return 0;
    }
    Path directory;
    int group;
    try {
      Arguments parsed =
          Arguments.parse(List.of(arguments), List.of("--group"), List.of()).eachOnce();
      directory = Path.of(parsed.expect("DIR").getFirst());
      group = (int) parsed.number("--group", 0, ReplicaConfig.GROUP_MAX);
    } catch (IllegalArgumentException wrong) {
      return usage.reject(wrong, err);
    }
    return StoppedNode.change(directory, group, new MarkLost(group), out, err);
  }

  private record MarkLost(int group) implements StoppedNode.Change {
    @Override
    public long write(StoredReplica replica) {
      replica.starts(1, replica.restored().starts().lost(true));
      return 1;
    }

    @Override
    public String done() {
      return "group %d: this node does not vote until the leader has readmitted it"
          .formatted(group);
    }
  }
}
