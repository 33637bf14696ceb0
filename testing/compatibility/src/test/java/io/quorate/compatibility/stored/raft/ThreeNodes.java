package io.quorate.compatibility.stored.raft;

import static io.quorate.compatibility.stored.Readers.FOREVER;
import static io.quorate.compatibility.stored.Readers.digest;
import static io.quorate.compatibility.stored.Readers.get;

import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.compatibility.stored.transactions.Orders;
import io.quorate.raft.core.Status;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.quorum.NodeIds;
import io.quorate.raft.transport.local.LocalNetwork;
import io.quorate.raft.txlog.RaftLogConfig;
import io.quorate.raft.txlog.RaftTransactionLog;
import io.quorate.raft.txlog.TableLimits;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;

/** The directories of three nodes that were killed together. The third joined later. */
public final class ThreeNodes implements Store {
  private static final Membership FIRST = Membership.of(1, 2);

  /** The last command of a session, as it was proposed. */
  private static final String CALL = "session-call";

  private static long number(byte[] bytes) {
    return ByteBuffer.wrap(bytes).getLong();
  }

  private static RaftLogConfig config() {
    return RaftLogConfig.defaults()
        .withAppendBytesMax(8 << 10)
        .withTimeout(Duration.ofSeconds(30))
        .withLimits(new TableLimits(64 << 20, FOREVER, 64 << 20));
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    Path directory = fixture.directory;
    for (long id = 1; id <= 3; id++) {
      alone(id, directory.resolve("node-" + id), fixture);
    }
    try (RaftGroups groups = new RaftGroups()) {
      for (long id = 1; id <= 3; id++) {
        groups.start(directory, id == 3 ? Membership.NONE : FIRST);
      }
      for (long id = 1; id <= 3; id++) {
        RaftGroups.Member member = groups.member(id);
        fixture.report(
            "node %d counts to %d, and with sessions to %d"
                .formatted(
                    id,
                    get(member.node(RaftGroups.COUNTER).read(member.counter()::total)),
                    get(member.node(RaftGroups.SESSIONS).read(member.counted()::total))));
        for (int group : RaftGroups.GROUPS) {
          Membership now = RaftGroups.status(member.node(group)).membership();
          fixture.report("node %d group %d has %s".formatted(id, group, describe(now)));
        }
      }
      RaftGroups.Member first = groups.member(1);
      byte[] reply =
          get(first.node(RaftGroups.SESSIONS).propose(Files.readAllBytes(directory.resolve(CALL))));
      fixture.report(
          "a command that comes twice is answered %s and counts once: %d"
              .formatted(
                  digest(reply),
                  get(first.node(RaftGroups.SESSIONS).read(first.counted()::total))));
      long after = number(get(first.node(RaftGroups.COUNTER).propose(Counter.bytes(1))));
      fixture.report("one more makes " + after);
      try (RaftTransactionLog log =
          RaftTransactionLog.open(first.node(RaftGroups.TRANSACTIONS), first.table(), config())) {
        Orders.read(log, fixture);
      }
    }
  }

  private static String describe(Membership members) {
    return "voters %s, learners %s"
        .formatted(describe(members.voters()), describe(members.learners()));
  }

  private static String describe(NodeIds ids) {
    return Arrays.toString(ids.toArray());
  }

  /** Reports the state of an isolated node, so that replication cannot mask misread data. */
  private static void alone(long id, Path directory, Fixture fixture) throws Exception {
    var member =
        RaftGroups.start(
            id, directory, new LocalNetwork().transport(id), id == 3 ? Membership.NONE : FIRST);
    try (var server = member.server()) {
      for (int group : RaftGroups.GROUPS) {
        Status stored = RaftGroups.status(member.node(group));
        fixture.report(
            "node %d group %d: term %d, vote %d, %s, snapshot at %d of term %d, in doubt %s"
                .formatted(
                    id,
                    group,
                    stored.hardState().term(),
                    stored.hardState().vote(),
                    describe(stored.membership()),
                    stored.snapshot().index(),
                    stored.snapshot().term(),
                    stored.inDoubt()));
        fixture.report(
            "node %d group %d: entries up to %d".formatted(id, group, stored.lastIndex()));
      }
    }
  }
}
