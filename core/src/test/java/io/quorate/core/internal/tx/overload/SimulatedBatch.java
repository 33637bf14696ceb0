package io.quorate.core.internal.tx.overload;

import io.quorate.core.internal.tx.overload.SimulatedServer.Service;
import io.quorate.core.internal.tx.overload.Simulation.Saga;
import io.quorate.core.retry.Retry;

/**
 * A batch of sagas for one participant in a {@link Simulation}. Times are seconds. Set the fields,
 * and then run it once.
 */
final class SimulatedBatch {
  /** The arrivals per second. By default, as quickly as a log accepts starts. */
  double rate = 2_000;

  int workers = Integer.MAX_VALUE;
  double clientTimeout = 30;
  boolean dropsAbandoned;
  int replicas = 1;

  /** The number of consecutive sagas that one replica starts. */
  int burst = 1;

  Retry retry = Simulation.COMPENSATABLE;

  int undone;
  double seconds;

  private final int sagas;
  private final Service service;

  SimulatedBatch(int sagas, Service service) {
    this.sagas = sagas;
    this.service = service;
  }

  SimulatedBatch run(boolean withRule) {
    var simulation = new Simulation(withRule, retry, clientTimeout);
    var server = new SimulatedServer(simulation, workers, service);
    server.dropsAbandoned = dropsAbandoned;
    for (int saga = 0; saga < sagas; saga++) {
      simulation.start(saga / rate, saga / burst % replicas, server);
    }
    undone = (int) simulation.run().stream().filter(Saga::isUndone).count();
    seconds = simulation.now();
    return this;
  }
}
