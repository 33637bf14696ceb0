package io.quorate.etcd.vectors;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Sequences of requests with the answers of etcd's own tests. */
final class Sequences {
  private static final Set<String> OF_THE_STATE =
      Set.of("range", "put", "delete_range", "txn", "compaction", "lease_grant", "lease_revoke");

  private Sequences() {}

  /** All of them; without the file the test is skipped. */
  static List<JsonNode> read() throws IOException {
    Path file = Path.of(System.getProperty("quorate.vectors", ""), "etcd", "requests.jsonl");
    assumeTrue(Files.exists(file), "needs -Dquorate.vectors=FOLDER with etcd/requests.jsonl");
    return Files.readAllLines(file).stream()
        .map(line -> JsonMapper.shared().readTree(line))
        .toList();
  }

  /** Whether the replicated state alone can answer: without watchers, time and status. */
  static boolean isOfTheState(JsonNode sequence) {
    for (JsonNode step : sequence.get("steps")) {
      if (step.has("stream") || !OF_THE_STATE.containsAll(step.get("request").propertyNames())) {
        return false;
      }
    }
    return true;
  }
}
