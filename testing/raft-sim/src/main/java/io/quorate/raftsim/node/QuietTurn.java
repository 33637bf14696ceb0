package io.quorate.raftsim.node;

import io.quorate.raftsim.world.World;
import java.util.function.BooleanSupplier;

/**
 * The turns of the threads beside the event loop: they have no work at their end.
 *
 * @param isRunning whether the node has not crashed since
 */
record QuietTurn(World world, long node, BooleanSupplier isRunning) implements SimLane.Consumer {
  @Override
  public void task(Runnable task) {
    if (!isRunning.getAsBoolean()) {
      return;
    }
    try {
      task.run();
    } catch (SimCrash crash) {
      world.note("crash outside the loop", node, 0, 0);
    }
  }

  @Override
  public void endTurn() {}
}
