package io.quorate.core.internal.tx.overload;

import io.quorate.core.internal.tx.overload.Simulation.Attempt;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.SplittableRandom;

/** A participant whose workers take requests from an unbounded queue. */
final class SimulatedServer implements Simulation.Participant {
  /** The time for which a worker processes the participant's nth request. */
  interface Service {
    double seconds(int request, double now, SplittableRandom random);
  }

  boolean dropsAbandoned;

  private final Simulation simulation;
  private final Service service;
  private final Queue<Attempt> backlog = new ArrayDeque<>();
  private int idleWorkers;
  private int requests;

  SimulatedServer(Simulation simulation, int workers, Service service) {
    this.simulation = simulation;
    this.service = service;
    idleWorkers = workers;
  }

  @Override
  public void receive(Attempt attempt) {
    backlog.add(attempt);
    serve();
  }

  private void serve() {
    while (idleWorkers > 0 && !backlog.isEmpty()) {
      Attempt request = backlog.remove();
      if (!(dropsAbandoned && request.hasEnded())) {
        idleWorkers--;
        simulation.after(
            service.seconds(requests++, simulation.now(), simulation.random),
            () -> {
              idleWorkers++;
              request.answer();
              serve();
            });
      }
    }
  }
}
