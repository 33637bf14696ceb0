package io.quorate.raftsim.internal.node;

import io.quorate.raftsim.internal.world.World;
import java.util.function.BooleanSupplier;

/**
 * Runs the tasks of a node's simulated state machine and file I/O threads. Unlike the event loop,
 * these threads have nothing to flush after a batch of tasks, so {@link #endTurn} does nothing.
 *
 * @param isRunning returns false once the node has crashed, after which tasks are discarded
 */
record BackgroundTaskRunner(World world, long node, BooleanSupplier isRunning)
    implements SimThread.Consumer {
  @Override
  public void task(Runnable task) {
    if (!isRunning.getAsBoolean()) {
      return;
    }
    try {
      task.run();
    } catch (SimCrash crash) {
      // An injected crash interrupted this task. The node is already down, so only trace it.
      world.note("crash outside the loop", node, 0, 0);
    }
  }

  @Override
  public void endTurn() {}
}
