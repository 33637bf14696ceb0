package io.quorate.etcdsim;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcdsim.process.Nodes;
import io.quorate.etcdsim.process.Program;
import io.quorate.harness.KubeApiServer;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Kubernetes' API server on {@code quorate etcd}. {@code .ci/long} installs the server. */
@Tag("long")
@Timeout(1_200)
class KubernetesTest {
  private static final String MAPS = "/api/v1/namespaces/test/configmaps";
  private static final int OBJECTS = 25;

  @TempDir private Path directory;
  private Nodes etcd;
  private KubeApiServer server;

  @BeforeEach
  void start() throws Exception {
    etcd = Nodes.start(Program.quorate(), 1, directory.resolve("etcd"), List.of());
    String url = etcd.endpoints().getFirst();
    server = KubeApiServer.start(directory, url, "--etcd-compaction-interval=5s");
  }

  @AfterEach
  void stop() throws Exception {
    if (server != null) {
      server.close();
    }
    etcd.close();
  }

  @Test
  void the_api_server_creates_pages_watches_compacts_and_survives_a_kill() throws Exception {
    create("/api/v1/namespaces", "test");
    List<String> names = new ArrayList<>();
    for (int i = 0; i < OBJECTS; i++) {
      names.add("map-%02d".formatted(i));
      create(MAPS, names.getLast());
    }
    assertThat(pages()).isEqualTo(names);
    String old = awaitStatus(server.request(MAPS), 200).at("/metadata/resourceVersion").asString();
    watchAndCreate(names, "watched");

    awaitStatus(server.request(MAPS + "?resourceVersionMatch=Exact&resourceVersion=" + old), 410);
    RangeRequest compacted =
        RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("any")).setRevision(2).build();
    assertThatThrownBy(() -> KVGrpc.newBlockingStub(etcd.channel(0)).range(compacted))
        .hasMessageEndingWith("has been compacted");

    etcd.kill(0);
    etcd.restart(0);
    names.add("x-after-the-kill");
    create(MAPS, names.getLast());
    assertThat(pages()).isEqualTo(names);
    watchAndCreate(names, "y-watched-again");
    assertThat(server.log()).doesNotContain("RequestWatchProgress feature is not supported");
  }

  /** A response; its status is 0 if the server was not reached. */
  private record Reply(int status, String body) {}

  private Reply send(HttpRequest.Builder request) throws InterruptedException {
    try {
      var response = server.client().send(request.build(), HttpResponse.BodyHandlers.ofString());
      return new Reply(response.statusCode(), response.body());
    } catch (IOException notListening) {
      return new Reply(0, notListening.toString());
    }
  }

  private static ConditionFactory polling() {
    return await().pollInterval(Duration.ofMillis(200)).atMost(Duration.ofMinutes(15));
  }

  /** Repeats a request until it has one of the statuses. */
  private JsonNode awaitStatus(HttpRequest.Builder request, Integer... statuses) {
    Reply reply =
        polling().until(() -> send(request), each -> List.of(statuses).contains(each.status));
    return JsonMapper.shared().readTree(reply.body);
  }

  /** A conflict means that an attempt succeeded whose response was lost. */
  private void create(String collection, String name) {
    String body = "{\"metadata\":{\"name\":\"%s\"}}".formatted(name);
    awaitStatus(
        server.request(collection).POST(HttpRequest.BodyPublishers.ofString(body)), 201, 409);
  }

  /** Lists the names in pages of ten; starts again if a compaction expires the continuation. */
  private List<String> pages() {
    List<String> names = new ArrayList<>();
    String next = "";
    do {
      JsonNode page = awaitStatus(server.request(MAPS + "?limit=10&continue=" + next), 200, 410);
      if (page.path("code").asInt(0) == 410) {
        return pages();
      }
      assertThat(page.path("items").size()).isBetween(1, 10);
      page.path("items").forEach(item -> names.add(item.at("/metadata/name").asString()));
      next = page.at("/metadata/continue").asString("");
    } while (!next.isEmpty());
    return names;
  }

  /** Expects the existing objects, the bookmark after them, and then a new object. */
  private void watchAndCreate(List<String> names, String name) {
    List<String> seen = new ArrayList<>();
    // The server ends its watches when it refills its cache, as it may after etcd's restart.
    polling()
        .until(() -> {
          seen.clear();
          return watch(seen, name);
        });
    names.add(name);
    assertThat(seen).containsExactlyInAnyOrderElementsOf(names);
  }

  private boolean watch(List<String> seen, String name) throws Exception {
    String query =
        "?watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true";
    HttpRequest request = server.request(MAPS + query).build();
    var response = server.client().send(request, HttpResponse.BodyHandlers.ofLines());
    try (Stream<String> lines = response.body()) {
      boolean isInitialized = false;
      for (Iterator<String> each = lines.iterator(); each.hasNext(); ) {
        String line = each.next();
        assertThat(line).doesNotContain("RequestWatchProgress");
        JsonNode event = JsonMapper.shared().readTree(line);
        if (event.path("type").asString("").equals("ADDED")) {
          seen.add(event.at("/object/metadata/name").asString());
        } else if (line.contains("k8s.io/initial-events-end")) {
          isInitialized = true;
          create(MAPS, name);
        }
        if (isInitialized && seen.contains(name)) {
          return true;
        }
      }
    }
    return false;
  }
}
