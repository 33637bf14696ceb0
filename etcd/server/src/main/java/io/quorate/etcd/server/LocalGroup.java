package io.quorate.etcd.server;

import io.quorate.core.internal.Internal;
import io.quorate.etcd.machine.EtcdMachine;
import io.quorate.raft.core.Role;
import io.quorate.raft.core.RoleChange;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * A group of one node without a log: commands are applied at once, and forgotten.
 *
 * @hidden
 */
@Internal
public final class LocalGroup implements ServerGroup {
  private static final RoleChange LEADER = new RoleChange(Role.LEADER, 1, 1);

  private final EtcdMachine machine;
  private final Executor thread;
  private long index;

  /**
   * The group.
   *
   * @param thread runs one task at a time, in order
   */
  public LocalGroup(EtcdMachine machine, Executor thread) {
    this.machine = machine;
    this.thread = thread;
    machine.join(this);
    thread.execute(() -> machine.roleChanged(LEADER));
  }

  @Override
  public CompletableFuture<byte[]> propose(byte[] command) {
    return read(
        () -> {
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
    throw new IllegalStateException("to: %d (expected: 1, the only member)".formatted(to));
  }
}
