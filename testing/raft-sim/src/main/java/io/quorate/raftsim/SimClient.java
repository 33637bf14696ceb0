package io.quorate.raftsim;

import io.quorate.raft.StateMachine;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;

/** A client of the simulated group. It looks for the leader by itself, and may not find it. */
public interface SimClient {

  /** The client's number, from 0. */
  int id();

  /** The client's own random numbers. */
  SplittableRandom random();

  /** The virtual time, in nanoseconds since the run began. */
  long nowNanos();

  /**
   * Proposes a command, without retries. Proposing it again is a new operation.
   *
   * @param then receives the outcome, once
   */
  void propose(byte[] command, Consumer<Outcome> then);

  /**
   * Reads from the state machine, linearizably, at any node.
   *
   * @param lookup runs on that node, with its state machine
   * @param then receives the outcome, once
   */
  void read(Function<StateMachine, byte[]> lookup, Consumer<Outcome> then);
}
