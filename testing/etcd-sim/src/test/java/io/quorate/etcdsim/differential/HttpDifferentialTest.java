package io.quorate.etcdsim.differential;

import io.quorate.etcd.EtcdNode;
import io.quorate.etcdsim.process.Nodes;
import io.quorate.etcdsim.process.Program;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends the same HTTP requests to the installed etcd and to ours, and compares the responses. */
@Tag("integration")
@Timeout(300)
class HttpDifferentialTest {
  /** A path and a body on each line; a path without a body is a GET. */
  private static final String REQUESTS =
      """
      /v3/kv/compaction {"revision":0}
      /v3/kv/put {"key":"YQ==","value":"MQ=="}
      /v3/kv/put {"key":"YQ==","value":"Mg==","prev_kv":true,"unknown":1}
      /v3beta/kv/put {"key":"Yg==","value":"Mw==","prevKv":true}
      /v3/kv/put {}
      /v3/kv/range {"key":"AA==","range_end":"AA==","sort_order":"DESCEND","limit":1}
      /v3/kv/range {"key":"YQ==","revision":"99"}
      /v3/kv/txn {"compare":[{"key":"YQ==","target":"VERSION","version":"2"}],"success":[{"requestRange":{"key":"YQ=="}}]}
      /v3/lease/grant {"ID":7,"TTL":1000}
      /v3/lease/grant {"ID":7,"TTL":1000}
      /v3/lease/keepalive {"ID":7}
      /v3/lease/leases {}
      /v3/lock/lock {"name":"bA==","lease":7}
      /v3/lock/unlock {"key":"bC83"}
      /v3/election/campaign {"name":"ZQ==","lease":7,"value":"MQ=="}
      /v3/election/leader {"name":"ZQ=="}
      /v3/kv/lease/revoke {"ID":7}
      /v3/lease/revoke {"ID":7}
      /v3/lease/timetolive {"ID":7}
      /v3/kv/deleterange {"key":"YQ==","prev_kv":true}
      /v3/kv/compaction {"revision":3}
      /v3/kv/range {"key":"YQ==","revision":2}
      /v3/auth/authenticate {"name":"root","password":"secret"}
      /v3/maintenance/alarm {"action":"ACTIVATE","memberID":1,"alarm":"NOSPACE"}
      /v3/kv/put {"key":"YQ=="}
      /health
      """;

  private static String send(HttpClient http, String endpoint, String line) throws Exception {
    String[] parts = line.split(" ", 2);
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(endpoint + parts[0]));
    if (parts.length == 2) {
      request.POST(HttpRequest.BodyPublishers.ofString(parts[1]));
    }
    var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    return response.statusCode()
        + " "
        + response.body().strip().replaceAll("\"(cluster_id|member_id|raft_term)\":\"\\d+\"", "$1");
  }

  @Test
  void etcd_returns_the_same_status_and_json(@TempDir Path directory) throws Exception {
    try (Nodes real =
            Nodes.start(
                Program.installed().orElseThrow(), 1, directory, List.of("--unsafe-no-fsync"));
        EtcdNode ours = EtcdNode.temporary();
        HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      SoftAssertions softly = new SoftAssertions();
      for (String line : REQUESTS.lines().toList()) {
        softly
            .assertThat(send(http, ours.endpoint(), line))
            .as(line)
            .isEqualTo(send(http, real.endpoints().getFirst(), line));
      }
      softly.assertAll();
    }
  }
}
