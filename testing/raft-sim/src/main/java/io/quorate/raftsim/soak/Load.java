package io.quorate.raftsim.soak;

import io.quorate.core.time.Ticker;
import io.quorate.testkit.linearizability.History;
import io.quorate.testkit.linearizability.HistoryRecorder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Runs the clients of a soak test, and records the history of their operations. */
final class Load {
  /** An upper bound on one client's rate, given its think time. Used to size the history. */
  private static final int OPERATIONS_PER_SECOND_MAX = 250;

  private static final int OPERATIONS_MAX = 4_000_000;

  private final SoakConfig config;
  private final ClientEndpoints endpoints;
  private final Ticker ticker;
  private final WriteChecker writeChecker;
  private final Findings findings;
  private final HistoryRecorder recorder;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final AtomicLong values = new AtomicLong();
  private final AtomicLong operations = new AtomicLong();
  private final List<Thread> threads = new ArrayList<>();

  /** The start time of the latest operation that has succeeded. */
  private final AtomicLong lastSuccessStart;

  private final int operationsMax;

  /** Creates a load without clients. */
  Load(
      SoakConfig config,
      ClientEndpoints endpoints,
      Ticker ticker,
      WriteChecker writeChecker,
      Findings findings) {
    this.config = config;
    this.endpoints = endpoints;
    this.ticker = ticker;
    this.writeChecker = writeChecker;
    this.findings = findings;
    lastSuccessStart = new AtomicLong(ticker.nanos());
    operationsMax =
        (int)
            Math.min(
                OPERATIONS_MAX,
                (config.lasts().toSeconds() + 60) * config.clients() * OPERATIONS_PER_SECOND_MAX);
    // The additional space is for the final reads.
    recorder = new HistoryRecorder(operationsMax + (1 << 16), ticker);
  }

  SoakConfig config() {
    return config;
  }

  WriteChecker writeChecker() {
    return writeChecker;
  }

  Findings findings() {
    return findings;
  }

  long nextValue() {
    return values.incrementAndGet();
  }

  void begin() {
    SplittableRandom random = new SplittableRandom(config.seed() ^ 0x5eed);
    for (int i = 0; i < config.clients(); i++) {
      threads.add(Thread.ofVirtual().start(new LoadClient(this, i + 1, random.split())));
    }
  }

  /** Stops the clients and waits for their operations in flight. */
  void end() throws InterruptedException {
    stopped.countDown();
    for (Thread each : threads) {
      each.join();
    }
  }

  /** Waits for a client's think time, and returns whether the client must stop. */
  boolean shouldStopAfter(int millis) throws InterruptedException {
    return stopped.await(millis, TimeUnit.MILLISECONDS)
        || operations.incrementAndGet() >= operationsMax;
  }

  NodeConnection connect(SplittableRandom random) throws IOException {
    List<Long> nodes = List.copyOf(endpoints.nodeIds());
    return connect(nodes.get(random.nextInt(nodes.size())));
  }

  private NodeConnection connect(long node) throws IOException {
    Path socketPath = endpoints.socketPath(node);
    if (socketPath == null) {
      throw new IOException("node %d is down".formatted(node));
    }
    return new NodeConnection(socketPath, config.clientTimeout());
  }

  /** An operation that is in progress. */
  final class Timed {
    private final HistoryRecorder.Call call;
    private final long began = ticker.nanos();

    Timed(HistoryRecorder.Call call) {
      this.call = call;
    }

    HistoryRecorder.Call call() {
      return call;
    }

    void ok(@Nullable Object result) {
      call.ok(result);
      lastSuccessStart.accumulateAndGet(began, (a, b) -> a - b > 0 ? a : b);
    }
  }

  Timed invoke(
      long client, int key, String op, @Nullable Object argument, @Nullable Object expected) {
    return new Timed(recorder.invoke(client, "k" + key, op, argument, expected));
  }

  /** Whether an operation has succeeded that began after a time. */
  boolean hasSucceededSince(long nanos) {
    return lastSuccessStart.get() - nanos > 0;
  }

  /**
   * Reads each key at each node and checks the final versions; returns whether all could be read in
   * time.
   */
  boolean readAll(Duration timeout) throws InterruptedException {
    long began = ticker.nanos();
    for (long node : endpoints.nodeIds()) {
      for (int key = 0; key < config.keys(); key++) {
        String[] response = read(node, key);
        while (!response[LoadClient.STATUS].equals("done")) {
          if (ticker.nanos() - began > timeout.toNanos()) {
            return false;
          }
          Thread.sleep(Duration.ofMillis(20));
          response = read(node, key);
        }
        writeChecker.checkFinalVersion(key, Long.parseLong(response[LoadClient.VERSION]));
      }
    }
    return true;
  }

  private String[] read(long node, int key) {
    try (NodeConnection connection = connect(node)) {
      Timed timed = invoke(-node, key, "get", null, null);
      String[] response = connection.request("get " + key);
      if (response[LoadClient.STATUS].equals("done")) {
        timed.ok(LoadClient.number(response[LoadClient.VALUE]));
      } else {
        timed.call().failed();
      }
      return response;
    } catch (IOException e) {
      return new String[] {"unknown"};
    }
  }

  History history() {
    return recorder.history();
  }
}
