package io.quorate.etcd.vectors;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Loads test vectors derived from etcd's own tests: request sequences with expected responses. */
final class Sequences {
  private static final Set<String> STATE_REQUESTS =
      Set.of("range", "put", "delete_range", "txn", "compaction", "lease_grant", "lease_revoke");

  private Sequences() {}

  /** Reads all sequences, or skips the test if the file is missing. */
  static List<JsonNode> read() throws IOException {
    Path file = Path.of(System.getProperty("quorate.vectors", ""), "etcd", "requests.jsonl");
    assumeTrue(Files.exists(file), "needs -Dquorate.vectors=FOLDER with etcd/requests.jsonl");
    return Files.readAllLines(file).stream()
        .map(line -> JsonMapper.shared().readTree(line))
        .toList();
  }

  /** Returns whether a sequence needs only the replicated state, without watches or a clock. */
  static boolean needsOnlyState(JsonNode sequence) {
    for (JsonNode step : sequence.get("steps")) {
      if (step.has("stream") || !STATE_REQUESTS.containsAll(step.get("request").propertyNames())) {
        return false;
      }
    }
    return true;
  }
}
