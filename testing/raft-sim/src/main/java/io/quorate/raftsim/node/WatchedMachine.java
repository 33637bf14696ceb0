package io.quorate.raftsim.node;

import io.quorate.raft.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** Reports the commands that a state machine applies. */
final class WatchedMachine implements StateMachine {
  /** Receives applied commands. */
  interface Applied {
    /** A command was applied; {@code hash} covers it and its result. */
    void applied(long index, long hash);
  }

  private final StateMachine machine;
  private final Applied applied;

  WatchedMachine(StateMachine machine, Applied applied) {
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
    applied.applied(index, hash(command));
    return machine.apply(index, term, command);
  }

  private static long hash(ByteBuffer bytes) {
    long hash = 0xCBF29CE484222325L;
    for (int i = bytes.position(); i < bytes.limit(); i++) {
      hash = (hash ^ bytes.get(i)) * 0x100000001B3L;
    }
    return hash;
  }

  @Override
  public View snapshot() {
    return machine.snapshot();
  }

  @Override
  public void restore(InputStream in) throws IOException {
    machine.restore(in);
  }
}
