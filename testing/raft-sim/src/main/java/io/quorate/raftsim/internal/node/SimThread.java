package io.quorate.raftsim.internal.node;

import io.quorate.raftsim.internal.world.World;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * A simulated thread. It runs its tasks in order, in batches called turns, with a scheduling delay
 * before each turn. No task runs while the thread is paused or blocked, or after its node has
 * crashed.
 */
final class SimThread implements Executor {
  private final World world;
  private final LongSupplier delayNanos;
  private final IntSupplier tasksPerTurn;
  private final Consumer turn;
  private final Deque<Runnable> tasks = new ArrayDeque<>();

  // At most one turn is scheduled. It does nothing if the thread is paused, blocked or dead by
  // then; resuming or unblocking schedules another. A dead thread has no tasks and stays dead.
  private boolean scheduled;
  private boolean paused;
  private boolean dead;
  private long blockedUntil;

  /** Runs the tasks of a turn. */
  interface Consumer {
    void task(Runnable task);

    /** Called after the last task of a turn. */
    void endTurn();
  }

  SimThread(World world, LongSupplier delayNanos, IntSupplier tasksPerTurn, Consumer turn) {
    this.world = world;
    this.delayNanos = delayNanos;
    this.tasksPerTurn = tasksPerTurn;
    this.turn = turn;
  }

  @Override
  public void execute(Runnable task) {
    if (!dead) {
      tasks.add(task);
      scheduleTurn();
    }
  }

  private void scheduleTurn() {
    if (!scheduled && !paused && !tasks.isEmpty()) {
      scheduled = true;
      world.after(delayNanos.getAsLong(), this::run);
    }
  }

  private void run() {
    scheduled = false;
    if (dead || paused || world.nowNanos() < blockedUntil) {
      return;
    }
    int count = tasksPerTurn.getAsInt();
    for (int i = 0; i < count && !tasks.isEmpty() && !dead; i++) {
      turn.task(tasks.remove());
    }
    if (!dead) {
      turn.endTurn();
    }
    scheduleTurn();
  }

  void block(long nanos) {
    blockedUntil = world.nowNanos() + nanos;
    world.after(nanos, this::scheduleTurn);
  }

  void pause() {
    paused = true;
  }

  void resume() {
    paused = false;
    scheduleTurn();
  }

  void die() {
    dead = true;
    tasks.clear();
  }

  boolean isDead() {
    return dead;
  }

  int waiting() {
    return tasks.size();
  }
}
