package com.example.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/** A client of the gateway, or of one instance. */
record Client(int port) {
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  /** Repeats a failed request with the same id until the order is accepted. */
  void place(String id, String customer, long cents, String traceId) throws InterruptedException {
    String order =
        "{\"id\":\"%s\",\"customer\":\"%s\",\"cents\":%d}".formatted(id, customer, cents);
    HttpRequest.Builder request =
        request("/orders")
            .header("Content-Type", "application/json")
            .header("traceparent", "00-" + traceId + "-00f067aa0ba902b7-01")
            .POST(HttpRequest.BodyPublishers.ofString(order));
    until(id + " is accepted", () -> send(request, 202) != null);
  }

  /** Waits until an order is no longer pending, and returns its status. */
  String awaitStatus(String id) throws InterruptedException {
    var status = new AtomicReference<String>();
    until(
        id + " has ended",
        () -> {
          status.set(get("/orders/" + id).replaceFirst(".*\"status\":\"(.*)\".*", "$1"));
          return !status.get().isEmpty() && !status.get().equals("pending");
        });
    return status.get();
  }

  /** Returns the body of the response, or nothing if the request fails. */
  String get(String path) {
    HttpRequest.Builder request = request(path);
    if (path.startsWith("/actuator/sagas")) {
      request.header(
          "Authorization",
          "Basic " + Base64.getEncoder().encodeToString("operator:local".getBytes(UTF_8)));
    }
    return requireNonNullElse(send(request, 200), "");
  }

  static String newTraceId() {
    return UUID.randomUUID().toString().replace("-", "");
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
        .version(HttpClient.Version.HTTP_1_1)
        .timeout(Duration.ofSeconds(30));
  }

  private static String send(HttpRequest.Builder request, int expected) {
    return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
        .handle((response, failed) ->
            failed == null && response.statusCode() == expected ? response.body() : null)
        .join();
  }

  static void until(String what, BooleanSupplier holds) throws InterruptedException {
    long start = System.nanoTime();
    while (!holds.getAsBoolean()) {
      if (System.nanoTime() - start > PATIENCE.toNanos()) {
        throw new IllegalStateException("gave up waiting until " + what);
      }
      Thread.sleep(200);
    }
  }
}
