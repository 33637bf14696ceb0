package io.quorate.etcdsim.soak;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** Writes increasing values to one key with jetcd, without retries. */
final class Writer implements Runnable, AutoCloseable {
  private static final int TIMEOUT_SECONDS = 15;

  final String key;
  private final Client client;

  /** The values that were acknowledged. */
  private final List<Long> acknowledged = new ArrayList<>();

  private volatile boolean isClosed;
  private long failures;

  Writer(List<String> endpoints, int number) {
    key = "w/" + number;
    client = Client.builder().endpoints(endpoints.toArray(String[]::new)).build();
  }

  @Override
  public void run() {
    ByteSequence name = ByteSequence.from(key, UTF_8);
    for (long value = 1; !isClosed; value++) {
      try {
        client
            .getKVClient()
            .put(name, ByteSequence.from(Long.toString(value), UTF_8))
            .get(TIMEOUT_SECONDS, SECONDS);
        acknowledged.add(value);
      } catch (ExecutionException | TimeoutException unknown) {
        failures++;
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  void stop() {
    isClosed = true;
  }

  /** Returns the acknowledged values. Call it only after the writer's thread has ended. */
  List<Long> acknowledged() {
    return acknowledged;
  }

  long failures() {
    return failures;
  }

  @Override
  public void close() {
    client.close();
  }
}
