package io.quorate.raft.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A background workload. Writers propose unique numbers on random nodes, and readers check that the
 * latest acknowledged number is visible. The outcomes are recorded for a final check.
 */
final class Load implements AutoCloseable {
  private static final int WRITERS = 4;
  private static final int READERS = 2;
  private static final int PAUSE_MILLIS = 2;
  private static final int PAUSE_AFTER_REFUSAL_MILLIS = 20;

  private final Supplier<List<NodeProcess>> nodes;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final List<Thread> clients = new ArrayList<>();
  private final List<String> staleReads = new CopyOnWriteArrayList<>();

  // The fields below are guarded by this.
  private final BitSet done = new BitSet();
  private final BitSet refused = new BitSet();
  private int last;
  private int latest;
  private long doneNanos = System.nanoTime();
  private long pauseNanos;

  /** Creates a workload for the nodes that are currently running, as returned by {@code nodes}. */
  Load(Supplier<List<NodeProcess>> nodes) {
    this.nodes = nodes;
  }

  void begin() {
    for (int i = 0; i < WRITERS + READERS; i++) {
      SplittableRandom random = new SplittableRandom(i);
      BooleanSupplier step = i < WRITERS ? () -> write(any(random)) : () -> read(any(random));
      clients.add(Thread.ofVirtual().start(() -> run(step)));
    }
  }

  private void run(BooleanSupplier step) {
    try {
      int pause = 0;
      while (!stopped.await(pause, TimeUnit.MILLISECONDS)) {
        pause = step.getAsBoolean() ? PAUSE_MILLIS : PAUSE_AFTER_REFUSAL_MILLIS;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private NodeProcess any(SplittableRandom random) {
    List<NodeProcess> now = nodes.get();
    return now.get(random.nextInt(now.size()));
  }

  /** Proposes a number; returns whether it was acknowledged. */
  private boolean write(NodeProcess node) {
    int number = next();
    String answer = node.ask("put " + number);
    if (answer.startsWith("refused")) {
      refused(number);
    }
    if (!answer.equals("done")) {
      return false;
    }
    done(number);
    return true;
  }

  /** Reads the latest acknowledged number; returns whether the read succeeded. */
  private boolean read(NodeProcess node) {
    int number = latest();
    String answer = node.ask("has " + number);
    if (number > 0 && answer.equals("done false")) {
      staleReads.add("a node of %s does not have %d".formatted(node.release(), number));
    }
    return answer.startsWith("done");
  }

  private synchronized int next() {
    return ++last;
  }

  private synchronized int latest() {
    return latest;
  }

  private synchronized void refused(int number) {
    refused.set(number);
  }

  private synchronized void done(int number) {
    done.set(number);
    latest = number;
    long now = System.nanoTime();
    pauseNanos = Math.max(pauseNanos, now - doneNanos);
    doneNanos = now;
  }

  /** How many commands were acknowledged. */
  synchronized int count() {
    return done.cardinality();
  }

  /** The longest time without an acknowledged command since the last call. */
  synchronized long pauseMillis() {
    long pause = Math.max(pauseNanos, System.nanoTime() - doneNanos);
    pauseNanos = 0;
    return TimeUnit.NANOSECONDS.toMillis(pause);
  }

  /** Stops the clients, and waits for their outstanding requests. */
  void end() throws InterruptedException {
    stopped.countDown();
    for (Thread each : clients) {
      each.join();
    }
  }

  /** Stops the clients, after a failure. */
  @Override
  public void close() {
    stopped.countDown();
  }

  /** Checks a state against the outcomes. */
  synchronized void check(BitSet state) {
    assertThat(staleReads).as("acknowledged writes missing from later reads").isEmpty();
    BitSet lost = (BitSet) done.clone();
    lost.andNot(state);
    assertThat(lost).as("acknowledged and lost").isEqualTo(new BitSet());
    BitSet wrong = (BitSet) refused.clone();
    wrong.and(state);
    assertThat(wrong).as("refused and applied").isEqualTo(new BitSet());
  }
}
