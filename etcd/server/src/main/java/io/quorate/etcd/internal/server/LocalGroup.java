package io.quorate.etcd.internal.server;

import io.quorate.etcd.internal.machine.EtcdMachine;
import io.quorate.raft.core.Role;
import io.quorate.raft.core.RoleChange;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** A single-node group without Raft or a log. Commands are applied directly and are not stored. */
public final class LocalGroup implements ServerGroup {
  private static final RoleChange LEADER = new RoleChange(Role.LEADER, 1, 1);

  private final EtcdMachine machine;
  private final Executor thread;
  private long index;

  /**
   * Creates the group and makes the node its leader.
   *
   * @param thread a serial executor that acts as the state machine's thread
   */
  public LocalGroup(EtcdMachine machine, Executor thread) {
    this.machine = machine;
    this.thread = thread;
    machine.join(this);
    thread.execute(() -> machine.roleChanged(LEADER));
  }

  @Override
  public CompletableFuture<byte[]> propose(byte[] command) {
    return read(() -> {
      index++;
      return machine.apply(index, LEADER.term(), ByteBuffer.wrap(command));
    });
  }

  @Override
  public <T> CompletableFuture<T> read(Supplier<T> lookup) {
    return CompletableFuture.supplyAsync(lookup, thread);
  }

  @Override
  public void execute(Runnable task) {
    thread.execute(task);
  }

  @Override
  public RoleChange role() {
    return LEADER;
  }

  @Override
  public CompletableFuture<Position> position() {
    return read(() -> new Position(index, index));
  }

  @Override
  public CompletableFuture<Void> moveLeader(long to) {
    throw new IllegalStateException(
        "cannot move leadership to node %d: node 1 is the only member".formatted(to));
  }
}
