package io.quorate.compatibility;

import static io.quorate.compatibility.Fixture.bytes;
import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toMap;

import io.quorate.raft.DurableStateMachine;
import io.quorate.raft.RaftNode;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.session.SessionMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.Properties;

/**
 * Compatibility data for a Raft group with an identity, a checkpoint and a durable state machine.
 * The state machine has stored a client session, and has lost its last commit. The group has one
 * node, so that replication cannot mask misread data.
 */
final class DurableGroupStore implements Store {
  /** Concatenates its commands. It stores the text and Raft's records in a properties file. */
  static final class Journal implements DurableStateMachine {
    private static final String TEXT = "text";

    private final Properties stored = new Properties();
    private final Path file;
    private String text;
    private volatile boolean losesCommits;

    Journal(Fixture fixture) throws IOException {
      file = fixture.directory.resolve("journal");
      if (!fixture.isWriting) {
        stored.load(new StringReader(Files.readString(file)));
      }
      text = stored.getProperty(TEXT, "");
    }

    @Override
    public byte[] apply(long index, ByteBuffer command) {
      text += "[" + UTF_8.decode(command).toString().strip() + "]";
      return bytes(text);
    }

    @Override
    public Map<String, byte[]> records() {
      return stored.stringPropertyNames().stream()
          .filter(key -> !key.equals(TEXT))
          .collect(toMap(key -> key, key -> HexFormat.of().parseHex(stored.getProperty(key))));
    }

    @Override
    public void commit(Map<String, byte[]> changed) throws IOException {
      changed.forEach((key, value) -> stored.setProperty(key, HexFormat.of().formatHex(value)));
      stored.values().removeIf(""::equals);
      stored.setProperty(TEXT, text);
      if (!losesCommits) {
        try (var out = Files.newBufferedWriter(file)) {
          stored.store(out, null);
        }
      }
    }

    /** No fsync is needed: the test halts only the process, so the page cache survives. */
    @Override
    public void sync() {}

    @Override
    public View snapshot() {
      throw new AssertionError("a checkpoint needs no snapshot");
    }

    @Override
    public void restore(InputStream in) {
      throw new AssertionError("the stored state was not accepted");
    }
  }

  @Override
  public void write(Fixture fixture) throws IOException {
    var journal = new Journal(fixture);
    RaftNode node =
        RaftGroupStore.join(
            fixture, SessionMachine.durable(journal, 10), config -> config.snapshotBytes(32 << 10));
    RaftGroupStore.elect(fixture, node);
    fixture.remember(
        "identity",
        await("identity").until(() -> node.health().join().identity(), id -> !id.isEmpty()));
    RaftGroupStore.callInSession(fixture, node, "stored");
    // This command alone exceeds the threshold for a checkpoint.
    node.propose(SessionMachine.plain(bytes("large" + " ".repeat(48 << 10)))).join();
    fixture.remember(
        "checkpoint",
        await("checkpoint")
            .until(() -> node.status().join().snapshot().index(), index -> index > 0));
    journal.losesCommits = true;
    node.propose(SessionMachine.plain(bytes("lost"))).join();
  }

  @Override
  public void read(Fixture fixture) throws IOException {
    RaftNode node = RaftGroupStore.join(fixture, SessionMachine.durable(new Journal(fixture), 10));
    SnapshotMark mark = node.status().join().snapshot();
    fixture.report(
        "checkpoint", mark.index(), "term", mark.term(), RaftGroupStore.members(mark.membership()));
    fixture.report("identity", node.health().join().identity());
    RaftGroupStore.elect(fixture, node);
    byte[] duplicate = node.propose(HexFormat.of().parseHex(fixture.recall("stored"))).join();
    fixture.report("duplicate", SessionMachine.plainResult(duplicate));
    byte[] reply = node.propose(SessionMachine.plain(bytes("new"))).join();
    fixture.report("state", SessionMachine.plainResult(reply));
  }
}
