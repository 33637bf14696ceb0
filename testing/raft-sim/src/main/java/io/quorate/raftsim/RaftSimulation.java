package io.quorate.raftsim;

import static java.util.Objects.requireNonNull;

import io.quorate.raft.StateMachine;
import io.quorate.raftsim.fault.Faults;
import io.quorate.raftsim.node.SimMember;
import io.quorate.raftsim.register.RegisterWorkload;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a Raft group in virtual time: nodes, disks, network and clients run on one thread, and
 * the seed decides everything. Faults are injected for a while. After that the nodes must converge,
 * and the group must serve clients again.
 *
 * <p><b>Threads.</b> Not thread-safe; different simulations may run on different threads.
 */
public final class RaftSimulation {
  private final Function<SimMember, StateMachine> machines;
  private Workload workload;
  private int nodes = 3;
  private int spares = 2;
  private int clients = 6;
  private long seed = 1;
  private long faultyNanos = 4_000_000_000L;
  private @Nullable Faults faults;
  private @Nullable Consumer<String> reader;
  private boolean lyingDisks;
  private boolean realStores;

  private RaftSimulation(Function<SimMember, StateMachine> machines, Workload workload) {
    this.machines = requireNonNull(machines, "machines");
    this.workload = requireNonNull(workload, "workload");
  }

  /**
   * A simulation of your state machine; it also needs a {@link #workload}.
   *
   * @param machines creates an empty state machine, for each start of each node
   */
  public static RaftSimulation of(Supplier<StateMachine> machines) {
    requireNonNull(machines, "machines");
    return ofMembers(member -> machines.get());
  }

  /**
   * The same for a state machine that also proposes commands by itself, or has timers.
   *
   * @param machines creates an empty state machine, for each start of each node
   */
  public static RaftSimulation ofMembers(Function<SimMember, StateMachine> machines) {
    return new RaftSimulation(
        machines,
        client -> {
          throw new IllegalStateException("workload: none (expected: one)");
        });
  }

  /** A simulation with the built-in register state machine and workload. */
  public static RaftSimulation ofRegisters() {
    RegisterWorkload registers = new RegisterWorkload();
    return new RaftSimulation(member -> registers.machine(), registers);
  }

  /** The workload of the clients. */
  public RaftSimulation workload(Workload value) {
    workload = requireNonNull(value, "workload");
    return this;
  }

  /** The number of initial voters; default 3, 1 to 9. */
  public RaftSimulation nodes(int value) {
    nodes = requireWithin("nodes", value, 1, 9);
    return this;
  }

  /** The number of further nodes, which may join the group later; default 2, 0 to 9. */
  public RaftSimulation spares(int value) {
    spares = requireWithin("spares", value, 0, 9);
    return this;
  }

  /** The number of clients; default 6, 1 to 99. */
  public RaftSimulation clients(int value) {
    clients = requireWithin("clients", value, 1, 99);
    return this;
  }

  /** The seed of all random decisions; default 1. */
  public RaftSimulation seed(long value) {
    seed = value;
    return this;
  }

  /** How long faults are injected, in virtual nanoseconds; default 4 s. */
  public RaftSimulation faultyNanos(long value) {
    faultyNanos = value;
    return this;
  }

  /** The faults to inject; default: drawn from the seed by {@link Faults#swarm}. */
  public RaftSimulation faults(Faults value) {
    faults = requireNonNull(value, "faults");
    return this;
  }

  /** Receives a line of text for each event; default none. */
  public RaftSimulation trace(Consumer<String> value) {
    reader = requireNonNull(value, "trace");
    return this;
  }

  /**
   * Whether nodes use the real store on a simulated disk, instead of a model of the store; default
   * false. The model is about three times as fast.
   */
  public RaftSimulation realStores(boolean value) {
    realStores = value;
    return this;
  }

  /**
   * Makes all disks report writes as durable that are not, to test that the simulator detects it.
   */
  RaftSimulation lyingDisks() {
    lyingDisks = true;
    return this;
  }

  private static int requireWithin(String field, int value, int least, int most) {
    if (value < least || value > most) {
      throw new IllegalArgumentException(
          "%s: %d (expected: %d..%d)".formatted(field, value, least, most));
    }
    return value;
  }

  /** Runs the simulation, to its end or to the first violation. */
  public SimulationReport run() {
    return new Run(this).run();
  }

  Function<SimMember, StateMachine> machines() {
    return machines;
  }

  Workload workload() {
    return workload;
  }

  int nodes() {
    return nodes;
  }

  int spares() {
    return spares;
  }

  int clients() {
    return clients;
  }

  long seed() {
    return seed;
  }

  long faultyNanos() {
    return faultyNanos;
  }

  @Nullable Faults faults() {
    return faults;
  }

  @Nullable Consumer<String> reader() {
    return reader;
  }

  boolean hasRealStores() {
    return realStores;
  }

  boolean areDisksLying() {
    return lyingDisks;
  }
}
