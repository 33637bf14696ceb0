package io.quorate.raft;

import static io.quorate.raft.Group.get;
import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.internal.storage.SnapshotStorageException;
import io.quorate.raft.internal.storage.SnapshotStore;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.session.SessionMachine;
import io.quorate.raft.transport.local.LocalNetwork;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node replays its log only under the session limit with which it has applied it before. */
@Timeout(300)
class SessionLimitTest {
  private static final ReplicaConfig REPLICA =
      ReplicaConfig.of(
          CoreConfig.builder(1)
              .heartbeatInterval(Duration.ofMillis(10))
              .electionTimeout(Duration.ofMillis(50))
              .build(),
          0);

  @TempDir Path files;
  private Path directory;

  /** An application's own wrapper, such as one that records metrics. */
  private record Wrapper(StateMachine inner) implements StateMachine {
    @Override
    public byte[] apply(long index, ByteBuffer command) {
      return inner.apply(index, command);
    }

    @Override
    public View snapshot() {
      return inner.snapshot();
    }

    @Override
    public void restore(InputStream in) throws IOException {
      inner.restore(in);
    }

    @Override
    public int sessionsMax() {
      return inner.sessionsMax();
    }
  }

  @BeforeEach
  void chooseDirectory() {
    directory = files.resolve("node");
  }

  private Path file() {
    return directory.resolve("snapshots-0/sessions");
  }

  private RaftServer open() {
    return RaftServer.open(
        ServerConfig.of(1, directory).transferTimeout(Duration.ZERO),
        Group.STORAGE,
        new LocalNetwork().transport(1));
  }

  private static StateMachine counter(int sessionsMax) {
    return sessionsMax == 0 ? new Counter() : new SessionMachine(new Counter(), sessionsMax);
  }

  /** Joins a group of one, adds 5, and returns the total. */
  private static long addFive(RaftServer server, StateMachine machine) {
    RaftNode node = server.join(REPLICA, Membership.of(1), machine);
    get(node.read(() -> "there is a leader"));
    byte[] five = Counter.bytes(5);
    byte[] total =
        machine.sessionsMax() == 0
            ? get(node.propose(five))
            : SessionMachine.plainResult(get(node.propose(SessionMachine.plain(five))));
    return ByteBuffer.wrap(total).getLong();
  }

  private long addFive(StateMachine machine) {
    try (RaftServer server = open()) {
      return addFive(server, machine);
    }
  }

  private void assertRefused(StateMachine machine) {
    assertThatIllegalStateException()
        .isThrownBy(() -> addFive(machine))
        .withMessageContaining("cannot replay the log");
  }

  @ParameterizedTest
  @CsvSource({
    "0, 10, no sessions, sessionsMax 10, copy the data into a new group",
    "10, 0, sessionsMax 10, no sessions, must forward sessionsMax()",
    "10, 11, sessionsMax 10, sessionsMax 11, quorate raft restore",
    "10, 9, sessionsMax 10, sessionsMax 9, quorate raft restore"
  })
  void another_limit_is_refused_and_the_previous_one_finds_its_data(
      int first, int second, String stored, String given, String remedy) {
    addFive(counter(first));
    try (RaftServer server = open()) {
      assertThatIllegalStateException()
          .isThrownBy(() -> addFive(server, counter(second)))
          .withMessageStartingWith(
              "%s: this node has run the group with %s, so it cannot replay the log with %s.",
              file().getParent() + "/sessions", stored, given)
          .withMessageContaining(remedy);
      assertThat(addFive(server, counter(first))).isEqualTo(10);
    }
  }

  @Test
  void a_wrapper_that_forwards_the_limit_can_be_added_and_is_checked() {
    addFive(counter(10));
    assertThat(addFive(new Wrapper(counter(10)))).isEqualTo(10);
    assertRefused(new Wrapper(counter(20)));
  }

  @Test
  void a_directory_without_the_file_opens_and_is_checked_from_then_on() throws IOException {
    addFive(counter(10));
    Files.delete(file());
    assertThat(addFive(counter(10))).isEqualTo(10);
    assertRefused(counter(20));
  }

  @Test
  void a_node_that_has_received_no_entry_can_be_corrected() {
    for (int sessionsMax : new int[] {0, 20}) {
      try (RaftServer server = open()) {
        server.join(REPLICA, Membership.of(1, 2, 3), counter(sessionsMax));
      }
    }
    assertThat(file()).binaryContent().startsWith(1, 0, 0, 0, 4, 0, 0, 0, 20).hasSize(8192);
  }

  @Test
  void a_dropped_group_begins_again_with_any_limit() {
    try (RaftServer server = open()) {
      addFive(server, counter(0));
      server.drop(0);
      assertThat(addFive(server, counter(10))).isEqualTo(5);
    }
  }

  @Test
  void a_restored_backup_takes_a_new_limit_even_beside_a_leftover_file() throws IOException {
    Path backup;
    try (RaftServer server = open()) {
      addFive(server, counter(10));
      RaftNode node = server.nodes().getFirst();
      node.snapshot();
      var mark = await().until(() -> get(node.status()).snapshot(), each -> each.index() > 0);
      backup = server.snapshotDirectory(0).resolve(SnapshotStore.fileName(mark));
    }
    Path old = file();
    directory = files.resolve("restored");
    Files.createDirectories(file().getParent());
    Files.copy(old, file());

    PrintStream out = new PrintStream(new ByteArrayOutputStream(), true, UTF_8);
    String[] words = {
      "" + backup, "" + directory, "--group=0", "--node=1", "--members=1", "--term=100"
    };
    assertThat(RestoreTool.run(words, out, out)).isZero();

    assertThat(addFive(counter(20))).isEqualTo(10);
    assertRefused(counter(10));
  }

  @Test
  void one_damaged_copy_is_repaired_and_two_are_reported() throws IOException {
    addFive(counter(10));
    byte[] intact = Files.readAllBytes(file());
    byte[] damaged = intact.clone();
    damaged[8] = 20;
    Files.write(file(), damaged);
    assertRefused(counter(20));
    assertThat(file()).hasBinaryContent(intact);

    damaged[4096 + 8] = 20;
    Files.write(file(), damaged);
    assertThatThrownBy(() -> addFive(counter(20)))
        .isInstanceOf(SnapshotStorageException.class)
        .hasMessageContaining("sessions: both copies are corrupt");
  }
}
