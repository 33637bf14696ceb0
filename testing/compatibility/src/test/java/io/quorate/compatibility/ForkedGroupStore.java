package io.quorate.compatibility;

import static io.quorate.compatibility.Fixture.bytes;
import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.RaftNode;
import io.quorate.raft.RecoverTool;
import io.quorate.raft.RestoreTool;
import io.quorate.raft.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Compatibility data for Raft's disaster recovery: a backup, whose trailer identifies its group,
 * and the directories that {@code raft restore} and {@code raft recover} create.
 *
 * <p>Recovery gives the group a new identity, but its durable state machine still stores the old
 * one. The node therefore starts only if it can read the file {@code fork}, which records the
 * change.
 */
final class ForkedGroupStore implements Store {
  private static final String SNAPSHOTS = "raft/snapshots-" + RaftGroupStore.GROUP;

  /** Returns the fixture of a separate group. Closing it stops the group's node. */
  static Fixture group(Fixture fixture, String name) throws IOException {
    Path directory = Files.createDirectories(fixture.directory.resolve(name));
    return new Fixture(fixture.isWriting, directory, "", "", 0);
  }

  static RaftNode start(Fixture group, StateMachine machine) {
    RaftNode node = RaftGroupStore.join(group, machine);
    RaftGroupStore.elect(group, node);
    await("identity").until(() -> !node.health().join().identity().isEmpty());
    return node;
  }

  static Path backup(Fixture fixture) throws IOException {
    try (var files = Files.list(fixture.directory.resolve("original").resolve(SNAPSHOTS))) {
      return files.filter(file -> file.toString().endsWith(".snapshot")).findAny().orElseThrow();
    }
  }

  /**
   * Runs a command-line tool of the release on this JVM's class path. It avoids the test harness,
   * which is not available when an earlier release runs {@link #write}.
   */
  static String run(Class<?> tool, Object... arguments) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), tool.getName()));
    Stream.of(arguments).map(String::valueOf).forEach(command::add);
    command.add("--group=" + RaftGroupStore.GROUP);
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  private static String restore(Fixture fixture, String name) throws Exception {
    Path directory = fixture.directory.resolve(name + "/raft");
    return run(RestoreTool.class, backup(fixture), directory, "--node=" + RaftGroupStore.NODE);
  }

  /** Creates the group {@code original}, with a snapshot that {@link #backup} returns. */
  static void createBackup(Fixture fixture) throws Exception {
    try (Fixture group = group(fixture, "original")) {
      RaftNode node = start(group, new RaftGroupStore.Journal());
      node.propose(bytes("in backup")).join();
      RaftGroupStore.snapshot(node);
    }
  }

  @Override
  public void write(Fixture fixture) throws Exception {
    createBackup(fixture);
    fixture.remember("restored", restore(fixture, "restored").replace('\n', ' '));
    try (Fixture group = group(fixture, "recovered")) {
      start(group, new DurableGroupStore.Journal(group)).propose(bytes("stored")).join();
    }
    Path directory = fixture.directory.resolve("recovered/raft");
    String output = run(RecoverTool.class, directory, "--force-members=" + RaftGroupStore.NODE);
    fixture.remember("recovered", output.replace('\n', ' '));
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    resume(fixture, "recovered", fixture.recall("recovered"));
    resume(fixture, "restored", fixture.recall("restored"));
    resume(fixture, "restored-today", restore(fixture, "restored-today"));

    try (Fixture group = group(fixture, "foreign")) {
      start(group, new RaftGroupStore.Journal()).propose(bytes("other")).join();
    }
    try (Fixture group = group(fixture, "foreign")) {
      Path backup = backup(fixture);
      Files.copy(backup, group.directory.resolve(SNAPSHOTS).resolve(backup.getFileName()));
      fixture.reportFailure("foreign group", () -> start(group, new RaftGroupStore.Journal()));
    }
  }

  /** Starts a group, checks that it has the identity that the tool printed, and adds a command. */
  private static void resume(Fixture fixture, String name, String toolOutput) throws Exception {
    try (Fixture group = group(fixture, name)) {
      StateMachine machine =
          name.equals("recovered")
              ? new DurableGroupStore.Journal(group)
              : new RaftGroupStore.Journal();
      RaftNode node = start(group, machine);
      assertThat(toolOutput).contains(node.health().join().identity());
      fixture.report(name, node.propose(bytes("new")).join());
    }
  }
}
