package io.quorate.raftsim.node;

import io.quorate.raftsim.world.World;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * A simulated thread: runs tasks one at a time, in order, with delays between turns; none while the
 * node is paused or down.
 */
final class SimLane implements Executor {
  private final World world;
  private final LongSupplier delayNanos;
  private final IntSupplier tasksATurn;
  private final Consumer turn;
  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private boolean armed;
  private boolean paused;
  private boolean dead;
  private long blockedUntil;

  /** Runs the tasks of a turn. */
  interface Consumer {
    /** Runs a task. */
    void task(Runnable task);

    /** A turn has ended. */
    void endTurn();
  }

  SimLane(World world, LongSupplier delayNanos, IntSupplier tasksATurn, Consumer turn) {
    this.world = world;
    this.delayNanos = delayNanos;
    this.tasksATurn = tasksATurn;
    this.turn = turn;
  }

  @Override
  public void execute(Runnable task) {
    if (!dead) {
      tasks.add(task);
      arm();
    }
  }

  private void arm() {
    if (!armed && !paused && !tasks.isEmpty()) {
      armed = true;
      world.after(delayNanos.getAsLong(), this::run);
    }
  }

  private void run() {
    armed = false;
    if (dead || paused || world.nowNanos() < blockedUntil) {
      return;
    }
    int many = tasksATurn.getAsInt();
    for (int i = 0; i < many && !tasks.isEmpty() && !dead; i++) {
      turn.task(tasks.remove());
    }
    if (!dead) {
      turn.endTurn();
    }
    arm();
  }

  void block(long nanos) {
    blockedUntil = world.nowNanos() + nanos;
    world.after(nanos, this::arm);
  }

  void pause() {
    paused = true;
  }

  void resume() {
    paused = false;
    arm();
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
