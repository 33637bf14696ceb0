package io.quorate.etcd.internal.server;

import io.quorate.etcd.api.AlarmRequest;
import io.quorate.etcd.api.AlarmRequest.AlarmAction;
import io.quorate.etcd.api.AlarmType;
import io.quorate.etcd.internal.ServerOptions;
import io.quorate.etcd.internal.machine.Command;
import io.quorate.etcd.internal.machine.EtcdError;
import io.quorate.etcd.internal.machine.EtcdMachine;
import io.quorate.etcd.internal.machine.Group;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Enforces the storage quota. A member that receives a write which would exceed it raises the
 * replicated {@code NOSPACE} alarm. All members then reject puts and lease grants until an operator
 * disarms the alarm.
 */
final class SpaceGuard {
  private final EtcdMachine machine;
  private final Group group;
  private final long member;
  private final long quotaBytes;
  private final ServerOptions.Heap heap;

  /** The size of the writes that were admitted and are not applied yet. */
  private final AtomicLong inFlightBytes = new AtomicLong();

  SpaceGuard(
      EtcdMachine machine, Group group, long member, long quotaBytes, ServerOptions.Heap heap) {
    this.machine = machine;
    this.group = group;
    this.member = member;
    this.quotaBytes = quotaBytes;
    this.heap = heap;
  }

  /**
   * Proposes a command, or fails with {@link EtcdError#NO_SPACE} if it would exceed the quota.
   *
   * @param bytes the estimated growth of the state
   */
  CompletableFuture<byte[]> propose(long bytes, byte[] command) {
    long growth = inFlightBytes.addAndGet(bytes);
    boolean fits =
        bytes == 0
            || (machine.keys().latest().bytes() + growth <= quotaBytes
                && heap.admit(bytes, growth));
    if (fits) {
      return group
          .propose(command)
          .whenComplete((result, failed) -> inFlightBytes.addAndGet(-bytes));
    }
    inFlightBytes.addAndGet(-bytes);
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
