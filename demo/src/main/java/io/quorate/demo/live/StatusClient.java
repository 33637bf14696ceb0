package io.quorate.demo.live;

import com.google.gson.JsonParser;
import io.quorate.demo.process.Node;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Reads the status ports of the nodes. A node that does not respond yields an empty result. */
public final class StatusClient implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  public Optional<Metrics> metrics(Node node) throws InterruptedException {
    return get(node, "/metrics").map(Metrics::parse);
  }

  /** Lists the first open transactions through the operator API of an order replica. */
  Optional<List<String>> openTransactions(Node replica) throws InterruptedException {
    return get(replica, "/ops/transactions?limit=6")
        .map(page -> JsonParser.parseString(page).getAsJsonObject().getAsJsonArray("transactions"))
        .map(heads ->
            heads.asList().stream()
                .map(head -> head.getAsJsonObject().get("id").getAsString())
                .toList());
  }

  private Optional<String> get(Node node, String path) throws InterruptedException {
    if (node.state() != Node.State.RUNNING) {
      return Optional.empty();
    }
    try {
      HttpResponse<String> response =
          http.send(
              HttpRequest.newBuilder(node.status(path)).timeout(TIMEOUT).build(),
              BodyHandlers.ofString());
      return response.statusCode() == 200 ? Optional.of(response.body()) : Optional.empty();
    } catch (IOException unavailable) {
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
