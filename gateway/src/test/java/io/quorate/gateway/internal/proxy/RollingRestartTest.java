package io.quorate.gateway.internal.proxy;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three servers restart in turn under 500 requests/s, half of them POSTs. */
@Tag("long")
@Timeout(1800)
class RollingRestartTest {
  private static final int CLIENTS = 20;
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(CLIENTS) / 500;
  private static final int ROUNDS = 2;

  private final List<Integer> ports = Ports.reserve(3);
  private final Map<String, Integer> deliveries = new ConcurrentHashMap<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicInteger sent = new AtomicInteger();
  private volatile boolean isDone;

  private RawUpstream start(int port) throws IOException {
    RawUpstream server = new RawUpstream("", port);
    server.script = recording("");
    return server;
  }

  private RawUpstream.Script recording(String headers) {
    return (request, wire) -> {
      deliveries.merge(request.target(), 1, Integer::sum);
      wire.send("HTTP/1.1 200 OK|" + headers + "Content-Length: 0||");
    };
  }

  /** Stops listening, closes each connection after its next response, and idle ones later. */
  private void stopGracefully(RawUpstream server) throws IOException {
    server.stopListening();
    server.script = recording("Connection: close|");
    int until = sent.get() + 1_000; // At least two seconds.
    await().until(() -> sent.get() >= until);
    server.close();
  }

  private void load(Site site) {
    try (Wire client = site.connect()) {
      for (long due = System.nanoTime(); !isDone; due += PERIOD_NANOS) {
        LockSupport.parkNanos(due - System.nanoTime());
        int number = sent.incrementAndGet();
        String request =
            number % 2 == 0
                ? Site.head("GET /" + number)
                : Site.head("POST /" + number, "Content-Length: 3") + "tea";
        Wire.Message response = client.send(request).read();
        if (response.status() != 200) {
          failures.add(request + response.body());
        }
        // After a stall, do not catch up in a burst.
        due = Math.max(due, System.nanoTime() - PERIOD_NANOS);
      }
    } catch (IOException e) {
      failures.add(e.toString());
    }
  }

  @Test
  void no_request_fails_and_none_is_delivered_twice(@TempDir Path files) throws Exception {
    List<RawUpstream> servers = new ArrayList<>();
    try (Site site = new Site(files);
        ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int port : ports) {
        servers.add(start(port));
      }
      site.route("to: " + servers.stream().map(RawUpstream::url).toList());
      long begunNanos = System.nanoTime();
      try {
        for (int i = 0; i < CLIENTS; i++) {
          clients.execute(() -> load(site));
        }
        for (int i = 0; i < ROUNDS * ports.size(); i++) {
          int index = i % ports.size();
          for (int served = 0; served < 100; served++) {
            servers.get(index).requests.take();
          }
          stopGracefully(servers.get(index));
          servers.set(index, start(ports.get(index)));
          servers.get(index).requests.take();
        }
      } finally {
        isDone = true;
      }
      System.out.printf(
          Locale.ROOT,
          "%d requests, %.0f/s%n",
          sent.get(),
          sent.get() * 1e9 / (System.nanoTime() - begunNanos));
    } finally {
      for (RawUpstream each : servers) {
        each.close();
      }
    }

    assertThat(failures).isEmpty();
    assertThat(deliveries).hasSize(sent.get());
    assertThat(Set.copyOf(deliveries.values())).containsExactly(1);
  }
}
