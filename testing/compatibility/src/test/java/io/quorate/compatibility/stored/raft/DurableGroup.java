package io.quorate.compatibility.stored.raft;

import static io.quorate.compatibility.stored.Readers.get;

import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.raft.session.SessionMachine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/**
 * A group with an identity and a checkpoint, but no snapshot. Its durable state machine has a
 * session, and has lost its last commit. The group has one node, so that replication cannot mask
 * misread data.
 */
public final class DurableGroup implements Store {
  private static DurableNode start(Path directory) throws Exception {
    return new DurableNode(directory, "-1", machine -> SessionMachine.durable(machine, 3));
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    Path directory = fixture.directory;
    try (DurableNode one = start(directory)) {
      fixture.report("the group's identity is " + one.identity());
      fixture.report("it counts " + one.count());
      byte[] reply = get(one.node.propose(Files.readAllBytes(directory.resolve("session-call"))));
      fixture.report("a repeated call gets " + HexFormat.of().formatHex(reply));
      get(one.node.propose(SessionMachine.plain(new byte[1])));
    }
    try (DurableNode one = start(directory)) {
      fixture.report("after one more command and a restart it counts " + one.count());
    }
  }
}
