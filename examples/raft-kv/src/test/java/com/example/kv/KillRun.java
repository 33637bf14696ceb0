package com.example.kv;

import static com.example.kv.Processes.check;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.protobuf.ByteString;
import io.quorate.core.time.Ticker;
import io.quorate.testkit.linearizability.History;
import io.quorate.testkit.linearizability.HistoryRecorder;
import io.quorate.testkit.linearizability.Linearizability;
import io.quorate.testkit.linearizability.Model;
import io.quorate.testkit.linearizability.Objection;
import io.quorate.testkit.linearizability.Operation;
import io.quorate.testkit.linearizability.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Kills nodes under load and checks the clients' history. The seed determines the operations and
 * the kills, but not their interleaving.
 */
public final class KillRun {
  private static final int CLIENTS = 6;
  private static final int KEYS = 8;

  private final HistoryRecorder recorder = new HistoryRecorder(2_000_000, Ticker.system());
  private final AtomicLong calls = new AtomicLong();
  private final AtomicLongArray increments = new AtomicLongArray(KEYS);

  private KillRun() {}

  public static void main(String[] args) throws Exception {
    long seed = Long.getLong("seed", new Random().nextLong());
    System.err.println("seed: " + seed);
    try (var cluster =
        new Cluster(Map.of("KV_SNAPSHOT_BYTES", "16384", "KV_RETAIN_BYTES", "32768"))) {
      new KillRun().run(cluster, new Random(seed));
    }
  }

  private void run(Cluster cluster, Random random) throws Exception {
    List<Random> randoms = random.longs(CLIENTS).mapToObj(Random::new).toList();
    long deadline = System.nanoTime() + SECONDS.toNanos(Long.getLong("seconds", 300));
    int kills = 0;
    var load =
        new Load(cluster, CLIENTS, (client, number) -> call(client, number, randoms.get(number)));
    try (load) {
      while (System.nanoTime() - deadline < 0) {
        kills += killSome(cluster, random);
      }
    }
    cluster.awaitHealthy();
    for (int node = 0; node < Cluster.SIZE; node++) {
      try (KvClient client = cluster.client(node)) {
        for (int key = 0; key < KEYS; key++) {
          get(client, CLIENTS, "register-" + key);
          long count = get(client, CLIENTS, "counter-" + key);
          check(
              count == increments.get(key),
              "kv-%d: counter-%d is %d (expected: %d)"
                  .formatted(node, key, count, increments.get(key)));
        }
      }
    }
    System.out.println("every increment was applied exactly once, on every node");

    History history = recorder.history();
    long restores = cluster.countLogLines("kv.restored");
    System.err.printf(
        "kills: %d, restores: %d, operations: %d, increments: %s%n",
        kills, restores, history.operations().size(), increments);
    Verdict verdict = Linearizability.of(new Counter()).check(history);
    if (!(verdict instanceof Verdict.Linearizable)) {
      throw new AssertionError(verdict);
    }
    System.out.println("the history is linearizable");
    check(restores > 0, "no snapshot was transferred");
    System.out.println("nodes caught up from snapshots");
  }

  /** Waits only for a quorum, so a kill may hit a node that is still catching up. */
  private int killSome(Cluster cluster, Random random) throws Exception {
    long target = calls.get() + 200;
    Processes.await("the clients to make progress", () -> calls.get() >= target);
    Thread.sleep(random.nextLong(1000, 6000));
    int first = random.nextInt(Cluster.SIZE);
    int count = random.nextInt(4) == 0 ? random.nextInt(2, Cluster.SIZE + 1) : 1;
    for (int i = 0; i < count; i++) {
      cluster.kill((first + i) % Cluster.SIZE);
    }
    Thread.sleep(random.nextLong(3000));
    for (int i = 0; i < count; i++) {
      cluster.start((first + i) % Cluster.SIZE);
    }
    return count;
  }

  private void call(KvClient client, int number, Random random) throws InterruptedException {
    int index = random.nextInt(KEYS);
    // Counters are never overwritten, so that a duplicate increment cannot be hidden.
    boolean isCounter = random.nextBoolean();
    String key = (isCounter ? "counter-" : "register-") + index;
    if (random.nextInt(3) == 0) {
      get(client, number, key);
    } else if (isCounter) {
      var call = recorder.invoke(number, key, "increment", null);
      call.ok(client.increment(key, 1));
      increments.incrementAndGet(index);
    } else {
      long value = random.nextLong();
      var call = recorder.invoke(number, key, "put", value);
      client.put(key, ByteString.copyFromUtf8(Long.toString(value)));
      call.ok(null);
    }
    calls.incrementAndGet();
    Thread.sleep(Duration.ofMillis(2)); // Bounds the size of the history.
  }

  private long get(KvClient client, int number, String key) {
    var call = recorder.invoke(number, key, "get", null);
    long value = Long.parseLong(client.get(key).map(ByteString::toStringUtf8).orElse("0"));
    call.ok(value);
    return value;
  }

  /** The specification of one key. Every outcome is known, because a timeout fails the run. */
  private static final class Counter implements Model<Long> {
    @Override
    public Long initial() {
      return 0L;
    }

    @Override
    public Optional<Objection> objection(Operation operation) {
      return Optional.empty();
    }

    @Override
    public boolean isReadOnly(Operation operation) {
      return operation.op().equals("get");
    }

    @Override
    public Optional<Long> step(Long state, Operation operation) {
      if (operation.op().equals("put")) {
        return Optional.ofNullable((Long) operation.argument());
      }
      return Optional.of(isReadOnly(operation) ? state : state + 1)
          .filter(next -> next.equals(operation.result()));
    }
  }
}
