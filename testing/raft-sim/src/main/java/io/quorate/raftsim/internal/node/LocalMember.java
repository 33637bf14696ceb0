package io.quorate.raftsim.internal.node;

import io.quorate.raft.core.RoleChange;
import io.quorate.raftsim.internal.world.World;
import io.quorate.raftsim.node.SimMember;
import io.quorate.raftsim.node.SimStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The {@link SimMember} that is given to a state machine. It is valid from one start of its node
 * until the next crash.
 */
final class LocalMember implements SimMember {
  private final SimNode node;
  private final World world;
  private final SimClock clock;
  private final SimThread apply;
  private final List<Consumer<RoleChange>> listeners = new ArrayList<>();

  LocalMember(SimNode node, World world, SimClock clock, SimThread apply) {
    this.node = node;
    this.world = world;
    this.clock = clock;
    this.apply = apply;
  }

  @Override
  public long id() {
    return node.id();
  }

  @Override
  public long nowNanos() {
    return clock.nanos();
  }

  @Override
  public long timeNanos() {
    return world.nowNanos();
  }

  private static <T> void complete(CompletableFuture<T> result, T value, Throwable failure) {
    if (failure == null) {
      result.complete(value);
    } else {
      result.completeExceptionally(failure);
    }
  }

  @Override
  public CompletableFuture<byte[]> propose(byte[] command) {
    CompletableFuture<byte[]> result = new CompletableFuture<>();
    node.propose(command, (value, failure) -> complete(result, value, failure));
    return result;
  }

  @Override
  public <T> CompletableFuture<T> read(Supplier<T> lookup) {
    CompletableFuture<T> result = new CompletableFuture<>();
    node.<T>read(machine -> lookup.get(), (value, failure) -> complete(result, value, failure));
    return result;
  }

  @Override
  public void execute(Runnable task) {
    apply.execute(task);
  }

  @Override
  public void onRoleChange(Consumer<RoleChange> listener) {
    listeners.add(listener);
  }

  void roleChanged(RoleChange change) {
    listeners.forEach(listener -> apply.execute(() -> listener.accept(change)));
  }

  @Override
  public void every(long nanos, Runnable task) {
    world.after(
        nanos,
        () -> {
          if (!apply.isDead()) {
            apply.execute(task);
            every(nanos, task);
          }
        });
  }

  @Override
  public SimStore store() {
    return node.storage().machineStore();
  }
}
