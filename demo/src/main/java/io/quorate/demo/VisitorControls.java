package io.quorate.demo;

import io.quorate.core.time.Ticker;
import io.quorate.demo.live.Controls;
import io.quorate.demo.load.Answers;
import io.quorate.demo.load.Victim;
import io.quorate.demo.process.Node;
import io.quorate.demo.view.Screen;
import io.quorate.demo.wire.StandingReply;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Injects the faults that a visitor of the live page asks for, and heals them. Thread-safe. */
final class VisitorControls implements Controls {
  private static final Duration RESTART_AFTER = Duration.ofSeconds(8);

  /** Longer than a replica's lease, so that it is fenced when it wakes up. */
  private static final Duration RESUME_AFTER = Duration.ofSeconds(8);

  private final Shop shop;
  private final Answers answers;
  private final Screen screen;
  private final Ticker ticker;
  private final Queue<Thread> repairs = new ConcurrentLinkedQueue<>();
  private final Queue<Kill> kills = new ConcurrentLinkedQueue<>();
  private volatile boolean isDisabled;

  VisitorControls(Shop shop, Answers answers, Screen screen, Ticker ticker) {
    this.shop = shop;
    this.answers = answers;
    this.screen = screen;
    this.ticker = ticker;
  }

  @Override
  public List<Node> nodes() {
    return shop.nodes();
  }

  @Override
  public Optional<StandingReply> standing(Node replica) {
    return shop.replicaStatuses().of(replica);
  }

  @Override
  public int delayMillis() {
    return (int) shop.stockDelay().toMillis();
  }

  @Override
  public int canaryPercent() {
    return shop.gateway().canaryPercent();
  }

  @Override
  public void kill(Node node) {
    int unfinished = shop.status().getUnfinished();
    takeControl();
    requireRunning(node, node.tryKill());
    long pid = node.pid();
    int answered = answers.count();
    long killedNanos = ticker.nanos();
    screen.event("visitor", "killed " + node.name());
    heal(
        RESTART_AFTER,
        () -> {
          node.start();
          Victim service = shop.serviceOf(node).orElse(null);
          boolean isFound = service == null || shop.awaitPort(service, node) != 0;
          Duration downtime = Duration.ofNanos(ticker.nanos() - killedNanos);
          kills.add(
              new Kill(service, node.name(), pid, isFound, answered, unfinished, 0, downtime));
        });
  }

  @Override
  public void pause(Node node) throws IOException {
    takeControl();
    requireRunning(node, node.tryPause());
    screen.event("visitor", "paused " + node.name());
    heal(RESUME_AFTER, node::resume);
  }

  @Override
  public void delay(int millis) {
    takeControl();
    try {
      shop.delayStock(Duration.ofMillis(millis));
    } catch (CompletionException failed) {
      throw new IllegalStateException("etcd is unavailable", failed);
    }
    screen.event("visitor", "delays stock by %d ms".formatted(millis));
  }

  @Override
  public void canary(int percent) throws IOException, InterruptedException {
    takeControl();
    shop.canary(percent);
    screen.event("visitor", "moved the canary to %d %%".formatted(percent));
  }

  private void takeControl() {
    if (isDisabled) {
      throw new IllegalStateException("the demo is ending");
    }
    shop.switchToManualControl();
  }

  private static void requireRunning(Node node, boolean wasRunning) {
    if (!wasRunning) {
      throw new IllegalStateException(
          "node: %s is %s (expected: RUNNING)".formatted(node.name(), node.state()));
    }
  }

  @FunctionalInterface
  private interface Repair {
    void run() throws IOException, InterruptedException;
  }

  private void heal(Duration after, Repair repair) {
    repairs.add(
        Thread.startVirtualThread(() -> {
          try {
            Thread.sleep(after);
            repair.run();
          } catch (IOException | InterruptedException | IllegalStateException failed) {
            screen.event("failed", failed.toString());
          }
        }));
  }

  /** Waits until every killed or paused process is running again, and returns the kills. */
  List<Kill> awaitRepairs() throws InterruptedException {
    for (Thread repair = repairs.poll(); repair != null; repair = repairs.poll()) {
      repair.join();
    }
    return List.copyOf(kills);
  }

  /** Rejects further faults. Those in progress are still healed. */
  void disable() {
    isDisabled = true;
  }
}
