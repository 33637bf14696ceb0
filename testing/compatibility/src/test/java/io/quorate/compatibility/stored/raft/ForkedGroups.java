package io.quorate.compatibility.stored.raft;

import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.harness.Command;
import io.quorate.raft.RestoreTool;
import io.quorate.raft.storage.SnapshotDamagedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A backup, whose trailer names its group, and nodes just after {@code raft restore} and {@code
 * raft recover}. The latter's durable store has the old identity, so it needs the file {@code
 * fork}.
 */
public final class ForkedGroups implements Store {

  private static Path backup(Path directory) throws Exception {
    try (var files = Files.list(directory.resolve("backup"))) {
      return files.findAny().orElseThrow();
    }
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    Path directory = fixture.directory;
    for (String name : List.of("recovered", "restored")) {
      try (var node = new DurableNode(directory.resolve(name))) {
        fixture.report(
            "the %s group is %s, and counts %d".formatted(name, node.identity(), node.count()));
        node.add(1);
      }
      try (var node = new DurableNode(directory.resolve(name))) {
        fixture.report("after one more command and a restart it counts " + node.count());
      }
    }
    Path backup = backup(directory);
    restore(backup, directory.resolve("again/node"), "--node=1");
    try (var node = new DurableNode(directory.resolve("again"))) {
      fixture.report("the backup, restored now, counts " + node.count());
    }
    Path other = directory.resolve("other");
    try (var node = new DurableNode(other)) {
      node.add(1);
    }
    Files.copy(backup, other.resolve("node/snapshots-7").resolve(backup.getFileName()));
    try (var node = new DurableNode(other)) {
      fixture.report("another group starts beside the backup");
    } catch (SnapshotDamagedException foreign) {
      fixture.report("another group refuses the backup");
    }
  }

  /** Runs {@code quorate raft restore} for group 7. */
  static void restore(Object... arguments) throws IOException {
    String unused =
        Command.java(RestoreTool.class, Command.SHORT_LIVED)
            .with(arguments)
            .with("--group=7")
            .runSuccessfully();
  }
}
