package io.quorate.raft;

import io.quorate.core.internal.Internal;
import io.quorate.core.internal.cli.Arguments;
import io.quorate.core.internal.cli.Usage;
import io.quorate.core.wal.Disk;
import io.quorate.core.wal.FileSystemDisk;
import io.quorate.core.wal.WalException;
import io.quorate.core.wal.WalRuntime;
import io.quorate.raft.internal.IdentityStamp;
import io.quorate.raft.internal.NodeIdText;
import io.quorate.raft.internal.storage.NodeIdentity;
import io.quorate.raft.internal.storage.RaftStore;
import io.quorate.raft.internal.storage.SnapshotStore;
import io.quorate.raft.internal.storage.StoredReplica;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.quorum.NodeIds;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.storage.RaftStoreConfig;
import io.quorate.raft.storage.SnapshotDamagedException;
import io.quorate.raft.storage.StorageException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;

/**
 * Command line tool that verifies a backup, and creates from it a group with a new identity. With
 * {@code --members}, the same command runs on every voter. Without it, this node is the only voter,
 * and the others join with empty directories.
 *
 * <pre>{@code
 * restore FILE DIRECTORY --group N --node ID [--members 1,2,3] [--term T]
 * }</pre>
 *
 * @hidden
 */
@Internal
public final class RestoreTool {
  private final Path file;
  private final Path directory;
  private final int group;
  private final long node;
  private final NodeIds members;
  private final long term;

  private RestoreTool(List<String> arguments) {
    Arguments parsed =
        Arguments.parse(arguments, List.of("--group", "--node", "--members", "--term"), List.of())
            .eachOnce();
    List<String> paths = parsed.expect("FILE", "DIR");
    file = Path.of(paths.getFirst()).toAbsolutePath();
    directory = Path.of(paths.getLast());
    group = (int) parsed.number("--group", 0, ReplicaConfig.GROUP_MAX);
    node = NodeIdText.option("--node", parsed.required("--node"));
    members =
        parsed
            .value("--members")
            .map(list -> NodeIdText.list("--members", list))
            .orElse(NodeIds.none());
    term = StoppedNode.term(parsed);
    if (!members.isEmpty()) {
      parsed.required("--term");
      if (!members.contains(node)) {
        throw new IllegalArgumentException(
            "--node: %s (expected: one of --members)".formatted(Long.toUnsignedString(node)));
      }
    }
  }

  /** Exits with 0 on success, 1 if the file or the directory cannot be used, 2 for wrong usage. */
  public static void main(String[] arguments) {
    System.exit(run(arguments, System.out, System.err));
  }

  static int run(String[] arguments, PrintStream out, PrintStream err) {
    Usage usage = new Usage("raft restore");
    if (usage.printHelpIfAsked(List.of(arguments), out)) {
      return 0;
    }
    RestoreTool tool;
    try {
      tool = new RestoreTool(List.of(arguments));
    } catch (IllegalArgumentException wrong) {
      return usage.reject(wrong, err);
    }
    try {
      out.println(tool.restore());
      if (tool.members.isEmpty()) {
        err.println(
            "warning: without --members, run this on one node only: each run creates a separate"
                + " group that accepts writes");
      }
      return 0;
    } catch (SnapshotDamagedException e) {
      err.println("the backup is damaged, or is not a Raft snapshot: " + e.getMessage());
    } catch (WalException | StorageException | IllegalArgumentException e) {
      err.println(e.getMessage());
    } catch (IOException e) {
      err.println("cannot restore %s into %s: %s".formatted(tool.file, tool.directory, e));
    }
    return 1;
  }

  private String restore() throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new IllegalArgumentException(
          "FILE: " + file + " (expected: a file that 'quorate raft snapshot' has written)");
    }
    SnapshotMark mark = SnapshotStore.verifyFile(file);
    long firstTerm = StoppedNode.termAfter(mark.term(), term);
    SecureRandom random = new SecureRandom();
    Disk log = new FileSystemDisk(directory.resolve("log"));
    NodeIdentity.check(log, "", node);
    try (RaftStore store = RaftStore.open(log, RaftStoreConfig.defaults(), WalRuntime.threads())) {
      StoredReplica replica =
          StoredReplica.restore(
              store,
              group,
              new FileSystemDisk(GroupStores.snapshots(directory, group)),
              new FileSystemDisk(file.resolveSibling("")),
              String.valueOf(file.getFileName()),
              members.with(node),
              members.isEmpty() ? 0 : firstTerm);
      NodeIdentity.claim(log, "", node, random.nextLong());
      if (!members.isEmpty()) {
        return """
        group %d: restored up to index %d, with the voters %s in term %d
        Run the same command for every other voter: each must print the identity %s.\
        """
            .formatted(group, mark.index(), members, term, IdentityStamp.text(replica.identity()));
      }
      StoppedNode.awaitDurable(
          directory, replica, replica.fork(NodeIds.of(node), firstTerm, random.nextLong()));
      return "group %d: restored up to index %d, with node %s as its only voter%s"
          .formatted(
              group, mark.index(), Long.toUnsignedString(node), StoppedNode.afterFork(replica));
    }
  }
}
