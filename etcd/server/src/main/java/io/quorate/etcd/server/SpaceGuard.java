package io.quorate.etcd.server;

import io.quorate.etcd.api.AlarmRequest;
import io.quorate.etcd.api.AlarmRequest.AlarmAction;
import io.quorate.etcd.api.AlarmType;
import io.quorate.etcd.machine.Command;
import io.quorate.etcd.machine.EtcdError;
import io.quorate.etcd.machine.EtcdMachine;
import io.quorate.etcd.machine.Group;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps the state below its quota. The member that first has no room for a request raises the alarm
 * {@code NOSPACE}. From then on all members refuse to write, until an operator ends the alarm.
 */
final class SpaceGuard {
  private static final CompletableFuture<Void> ROOM = CompletableFuture.completedFuture(null);

  private final EtcdMachine machine;
  private final Group group;
  private final long member;
  private final long quotaBytes;

  SpaceGuard(EtcdMachine machine, Group group, long member, long quotaBytes) {
    this.machine = machine;
    this.group = group;
    this.member = member;
    this.quotaBytes = quotaBytes;
  }

  /** Fails with {@link EtcdError#NO_SPACE} if a request would need more than the quota. */
  CompletableFuture<Void> require(long bytes) {
    if (bytes == 0 || machine.keys().latest().bytes() + bytes <= quotaBytes) {
      return ROOM;
    }
    AlarmRequest alarm =
        AlarmRequest.newBuilder()
            .setAction(AlarmAction.ACTIVATE)
            .setMemberID(member)
            .setAlarm(AlarmType.NOSPACE)
            .build();
    return group
        .propose(Command.of(alarm))
        .thenCompose(raised -> CompletableFuture.failedFuture(EtcdError.NO_SPACE.refused()));
  }
}
