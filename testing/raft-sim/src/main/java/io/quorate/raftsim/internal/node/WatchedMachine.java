package io.quorate.raftsim.internal.node;

import io.quorate.raft.DurableStateMachine;
import io.quorate.raft.StateMachine;
import io.quorate.raft.internal.DurableStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;

/** Reports the commands that a state machine applies. */
class WatchedMachine implements StateMachine {
  /** Receives applied commands. */
  interface Applied {
    /** Called before a command is applied, with the hash of its bytes. */
    void applying(long index, long hash);

    /** Called afterwards, with the hash of the result. */
    void returned(long index, long hash);
  }

  private final StateMachine machine;
  private final Applied applied;

  static WatchedMachine of(StateMachine machine, Storage storage, Applied applied) {
    return machine instanceof DurableStateMachine durable
        ? new Durable(durable, storage, applied)
        : new WatchedMachine(machine, applied);
  }

  private WatchedMachine(StateMachine machine, Applied applied) {
    this.machine = machine;
    this.applied = applied;
  }

  StateMachine machine() {
    return machine;
  }

  @Override
  public byte[] apply(long index, ByteBuffer command) {
    return apply(index, 0, command);
  }

  @Override
  public byte[] apply(long index, long term, ByteBuffer command) {
    applied.applying(index, command.hashCode());
    byte[] result = machine.apply(index, term, command);
    applied.returned(index, Arrays.hashCode(result == null ? new byte[0] : result));
    return result;
  }

  @Override
  public View snapshot() {
    return machine.snapshot();
  }

  @Override
  public void restore(InputStream in) throws IOException {
    machine.restore(in);
  }

  private static final class Durable extends WatchedMachine implements DurableStateMachine {
    private final DurableStateMachine durable;
    private final Storage storage;
    private boolean isRestoring;

    Durable(DurableStateMachine durable, Storage storage, Applied applied) {
      super(durable, applied);
      this.durable = durable;
      this.storage = storage;
    }

    @Override
    public Map<String, byte[]> records() throws IOException {
      return durable.records();
    }

    @Override
    public void commit(Map<String, byte[]> records) throws IOException {
      isRestoring = DurableStore.beginsRestore(records);
      storage.isRestoring |= isRestoring;
      durable.commit(records);
    }

    @Override
    public void sync() throws IOException {
      durable.sync();
      storage.isRestoring = isRestoring;
    }
  }
}
