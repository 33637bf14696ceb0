package io.quorate.raftsim.soak;

import io.quorate.testkit.linearizability.HistoryRecorder;
import io.quorate.testkit.linearizability.Register;
import java.io.IOException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * A client that performs writes, compare-and-set operations and reads on registers, and reconnects
 * to a random node every few operations.
 */
final class LoadClient implements Runnable {
  private static final int OPERATIONS_PER_CONNECTION_MAX = 30;
  private static final int THINK_MILLIS_MAX = 10;
  private static final int FAILURE_BACKOFF_MILLIS = 50;

  // The positions of the fields in a node's response.
  static final int STATUS = 0;
  static final int VERSION = 1;
  static final int VALUE = 2;
  private static final int WRITTEN = 3;

  private final Load load;
  private final SplittableRandom random;

  /**
   * The last observed value of each key, which is the expected value of the next compare-and-set.
   */
  private final Map<Integer, Long> known = new HashMap<>();

  /**
   * The client's id in the history. An operation with an unknown outcome counts as running forever,
   * so the client takes a new id after each.
   */
  private long clientId;

  private @Nullable NodeConnection connection;
  private int operationsUntilReconnect;

  LoadClient(Load load, long clientId, SplittableRandom random) {
    this.load = load;
    this.clientId = clientId;
    this.random = random;
  }

  @Override
  public void run() {
    try {
      boolean succeeded = true;
      while (!load.shouldStopAfter(
          succeeded ? random.nextInt(THINK_MILLIS_MAX + 1) : FAILURE_BACKOFF_MILLIS)) {
        succeeded = step();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      load.findings().add("client %d got an invalid response: %s".formatted(clientId, e));
    } finally {
      disconnect();
    }
  }

  /** Runs one operation; returns whether it succeeded. */
  private boolean step() {
    if (connection == null || operationsUntilReconnect-- == 0) {
      disconnect();
      try {
        connection = load.connect(random);
      } catch (IOException e) {
        return false; // No request was sent.
      }
      operationsUntilReconnect = random.nextInt(OPERATIONS_PER_CONNECTION_MAX);
    }
    int key = random.nextInt(load.config().keys());
    int percent = random.nextInt(100);
    if (percent < 40) {
      return read(connection, key);
    }
    return write(connection, key, percent < 75);
  }

  private void disconnect() {
    NodeConnection left = connection;
    connection = null;
    if (left != null) {
      left.close();
    }
  }

  /** Reads a key and records the response. */
  boolean read(NodeConnection at, int key) {
    Load.Timed timed = load.invoke(clientId, key, Register.GET, null, null);
    String[] response = request(at, "get " + key);
    if (response[STATUS].equals("done")) {
      Long value = number(response[VALUE]);
      timed.ok(value);
      observe(key, Long.parseLong(response[VERSION]), value);
      return true;
    }
    recordFailure(timed.call(), response);
    return false;
  }

  private boolean write(NodeConnection at, int key, boolean put) {
    long value = load.nextValue();
    Long expected = put ? null : known.get(key);
    Load.Timed timed =
        load.invoke(clientId, key, put ? Register.PUT : Register.CAS, value, expected);
    String[] response =
        request(
            at,
            put
                ? String.format(Locale.ROOT, "put %d %d", key, value)
                : String.format(
                    Locale.ROOT, "cas %d %s %d", key, expected == null ? "-" : expected, value));
    if (response[STATUS].equals("done")) {
      boolean written = response[WRITTEN].equals("true");
      timed.ok(put ? null : written);
      long version = Long.parseLong(response[VERSION]);
      if (written) {
        load.writeChecker().wrote(key, version, value);
      }
      observe(key, version, number(response[VALUE]));
      return true;
    }
    if (recordFailure(timed.call(), response)) {
      load.writeChecker().refused(key, value);
    } else {
      load.writeChecker().unknown(key);
    }
    return false;
  }

  private String[] request(NodeConnection at, String line) {
    try {
      return at.request(line);
    } catch (IOException e) {
      disconnect();
      return new String[] {"unknown"};
    }
  }

  /** Records a failed operation; returns whether it was certainly not applied. */
  private boolean recordFailure(HistoryRecorder.Call call, String[] response) {
    if (response[STATUS].equals("refused")) {
      call.failed();
      return true;
    }
    call.unknown();
    clientId += load.config().clients();
    operationsUntilReconnect = 0;
    return false;
  }

  private void observe(int key, long version, @Nullable Long value) {
    if (value != null) {
      known.put(key, value);
      load.writeChecker().saw(key, version, value);
    }
  }

  static @Nullable Long number(String word) {
    return word.equals("-") ? null : Long.valueOf(word);
  }
}
