package io.quorate.benchmarks.kit;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A subject whose workflows wait for messages, which reach a random replica, on PostgreSQL. In
 * <i>reply</i>, a workflow sends three requests, and each is answered after 20 ms. In
 * <i>checkout</i>, it holds an item and waits for a card, which arrives after 20 ms, and then pays.
 *
 * <p>The latency of <i>reply</i> omits its three waits, and that of <i>checkout</i> begins with the
 * card.
 */
public abstract class WakingSubject implements Subject {
  /** The option that names the job: {@code REPLY} or {@code CHECKOUT}. */
  public static final String JOB = "job";

  /** The request steps of <i>reply</i>. */
  protected static final List<String> REQUESTS = List.of("reserve", "charge", "ship");

  private static final Duration WAIT = Duration.ofMillis(20);

  private record Count(long commits, long units) {
    Count plus(Count other) {
      return new Count(commits + other.commits, units + other.units);
    }
  }

  /** One pool for each replica. */
  protected final List<ConnectionPool> pools = new ArrayList<>();

  protected final boolean isCheckout;

  private final Map<String, BlockingQueue<String>> sent = new ConcurrentHashMap<>();
  private final ExecutorService consumers = Executors.newCachedThreadPool();
  private final AtomicLong payments = new AtomicLong();
  private final Map<Load, Count> counts = new LinkedHashMap<>();
  private long transactionId;

  protected WakingSubject(SubjectContext context) {
    isCheckout = requireNonNull(context.options().get(JOB), JOB).equals("CHECKOUT");
    for (int i = 0; i < SagaWorkload.replicas(context); i++) {
      pools.add(context.connectionPool());
    }
  }

  /** Runs the workflow of <i>reply</i> to its end. Each of its requests calls {@link #publish}. */
  protected abstract void runRequests(int replica, String id) throws Exception;

  /** Delivers the reply to a request that was published with this address. */
  protected abstract void reply(int replica, String id, String address) throws Exception;

  /** Starts the workflow of <i>checkout</i>, whose first step calls {@link #publish}. */
  protected abstract void startCheckout(int replica, String id) throws Exception;

  /** Delivers the card, and returns once the step that calls {@link #pay} is durable. */
  protected abstract void sendCard(int replica, String id) throws Exception;

  /** Stops the replicas. */
  protected abstract void stop();

  /** Does the work of a step that sends a message to another party. */
  protected final void publish(String id, String address) {
    requireNonNull(sent.get(id), id).add(address);
  }

  /** Does the work of the last step of <i>checkout</i>. */
  protected final void pay() {
    payments.incrementAndGet();
  }

  @Override
  public final void run(long n) throws Exception {
    var _ = runWithWaits(n);
  }

  @Override
  public final long runWithWaits(long n) throws Exception {
    long began = System.nanoTime();
    String id = OrderRows.id(n);
    BlockingQueue<String> messages = new LinkedBlockingQueue<>();
    sent.put(id, messages);
    try {
      int replica = (int) (n % pools.size());
      if (!isCheckout) {
        Future<Long> waited = consumers.submit(() -> answerRequests(id, messages));
        runRequests(replica, id);
        return waited.get();
      }
      startCheckout(replica, id);
      messages.take();
      Thread.sleep(WAIT);
      long waited = System.nanoTime() - began;
      sendCard(anyReplica(), id);
      return waited;
    } finally {
      sent.remove(id);
    }
  }

  /** Returns the time for which the replies were held back. Each has a consumer of its own. */
  private long answerRequests(String id, BlockingQueue<String> messages) throws Exception {
    long waited = 0;
    for (int i = 0; i < REQUESTS.size(); i++) {
      String address = messages.take();
      long began = System.nanoTime();
      Thread.sleep(WAIT);
      waited += System.nanoTime() - began;
      consumers.execute(() -> replyAnywhere(id, address));
    }
    return waited;
  }

  private void replyAnywhere(String id, String address) {
    try {
      reply(anyReplica(), id, address);
    } catch (Exception failed) {
      throw new IllegalStateException("the reply to " + id + " has failed", failed);
    }
  }

  private int anyReplica() {
    return ThreadLocalRandom.current().nextInt(pools.size());
  }

  @Override
  public final void beforeTurn() throws Exception {
    Thread.sleep(WAIT); // Some commits follow the caller's return.
    transactionId = pools.getFirst().nextTransactionId();
  }

  @Override
  public final void afterTurn(Load load, long units) throws Exception {
    Thread.sleep(WAIT);
    long commits = pools.getFirst().nextTransactionId() - transactionId;
    counts.merge(load, new Count(commits, units), Count::plus);
  }

  @Override
  public final void verify(long units) {
    if (isCheckout && payments.get() != units) {
      throw new IllegalStateException("payments: %s (expected: %d)".formatted(payments, units));
    }
  }

  @Override
  public final List<Reading> readings() {
    List<Reading> readings = new ArrayList<>();
    counts.forEach((load, count) ->
        readings.add(
            new Reading("commits@" + load, "per saga", (double) count.commits() / count.units())));
    return readings;
  }

  @Override
  public final void close() {
    consumers.close();
    stop();
    pools.forEach(ConnectionPool::close);
  }
}
