package io.quorate.compatibility.stored.raft;

import static io.quorate.compatibility.stored.Fixture.bytes;

import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.compatibility.stored.raft.RaftGroupStore.Journal;
import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftServer;
import io.quorate.raft.session.SessionMachine;

/** A Raft group without a snapshot, whose session limit is only in the file {@code sessions}. */
public final class SessionLimitStore implements Store {
  private static final int LIMIT = 300;

  @Override
  public void write(Fixture fixture) {
    RaftNode node = RaftGroupStore.join(fixture, new SessionMachine(new Journal(), LIMIT));
    RaftGroupStore.elect(fixture, node);
    node.propose(SessionMachine.plain(bytes("stored"))).join();
  }

  @Override
  public void read(Fixture fixture) {
    RaftServer server = RaftGroupStore.open(fixture);
    fixture.reportFailure(
        "another limit",
        () -> RaftGroupStore.join(fixture, server, new SessionMachine(new Journal(), LIMIT + 1)));
    RaftNode node = RaftGroupStore.join(fixture, server, new SessionMachine(new Journal(), LIMIT));
    RaftGroupStore.elect(fixture, node);
    byte[] reply = node.propose(SessionMachine.plain(bytes("new"))).join();
    fixture.report("state", SessionMachine.plainResult(reply));
  }
}
