package io.quorate.benchmarks.kit;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * A subject whose unit of work is one durable workflow over a list of parallel items, on
 * PostgreSQL. It counts the server's writing transactions during each list, so it needs a single
 * caller.
 */
public abstract class ListSubject implements Subject {
  /** The option for the maximum number of items in flight. */
  public static final String PARALLELISM = "parallelism";

  /** The number of items in a list. */
  public static final int ITEMS = 100;

  private static final Duration ITEM_TIME = Duration.ofMillis(5);

  protected final ConnectionPool pool;
  protected final int parallelism;

  /** How often each item has run, in all lists. */
  private final AtomicIntegerArray runs = new AtomicIntegerArray(ITEMS);

  private volatile long lists;
  private volatile long commits;

  protected ListSubject(SubjectContext context) {
    if (context.concurrencyMax() > 1) {
      throw new IllegalArgumentException(
          "callers: "
              + context.concurrencyMax()
              + " (expected: 1, to count the commits of a list)");
    }
    parallelism = Integer.parseInt(requireNonNull(context.options().get(PARALLELISM), PARALLELISM));
    pool = context.connectionPool();
  }

  /** Calls {@link #item} for every index, and returns once all results are durable. */
  protected abstract void runList(String id) throws Exception;

  /** Does the work of one item, which only waits, like a call to another service. */
  protected final void item(int index) throws InterruptedException {
    Thread.sleep(ITEM_TIME);
    runs.incrementAndGet(index);
  }

  @Override
  @SuppressWarnings("NonAtomicVolatileUpdate") // There is one caller at a time.
  public final void run(long n) throws Exception {
    long before = pool.nextTransactionId();
    runList("list-" + n);
    commits += pool.nextTransactionId() - before;
    lists++;
  }

  @Override
  public final void verify(long units) {
    for (int i = 0; i < ITEMS; i++) {
      if (runs.get(i) != units) {
        throw new IllegalStateException(
            "item %d: %d runs (expected: %d, one per list)".formatted(i, runs.get(i), units));
      }
    }
  }

  @Override
  public final List<Reading> readings() {
    return List.of(new Reading("commits@1", "per item", (double) commits / (lists * ITEMS)));
  }
}
