package io.quorate.demo;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The traces of a run with {@code --trace}, as a real Zipkin returns them. */
@Timeout(value = 15, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
final class TraceTest {
  private final HttpClient http = HttpClient.newHttpClient();

  private record Span(
      String id, String parentId, String name, String service, String remote, JsonObject tags) {
    String tag(String name) {
      return text(tags, name);
    }
  }

  @Test
  void an_order_is_one_trace_with_its_compensations_and_its_takeover(@TempDir Path root)
      throws Exception {
    for (String neededByMaven : List.of("mvnw", ".mvn", "tools")) {
      Files.createSymbolicLink(
          root.resolve(neededByMaven), Path.of("..", neededByMaven).toRealPath());
    }
    try (http;
        DemoProcess demo =
            DemoProcess.demo(
                root, "--trace", "--stay", "--orders=400", "--seed=1", "--kill=order")) {
      String zipkin = demo.awaitLine("traces at").replaceAll(".*(http://[^/]+).*", "$1");
      assertThat(demo.awaitLine(" invariants ")).as(demo.output()).contains("invariants hold");

      List<Span> undone =
          traces(zipkin, "spanName=cancel+hold-stock").stream()
              .filter(trace ->
                  trace.stream().anyMatch(span -> span.tag("quorate.tx.outcome").equals("undone")))
              .filter(trace ->
                  trace.stream().allMatch(span -> span.tag("quorate.tx.recovered").isEmpty()))
              .findFirst()
              .orElseThrow();
      undone.forEach(span -> System.out.println(ancestry(undone, span)));
      assertThat(undone).allMatch(span -> ancestry(undone, span).startsWith("quorate-gateway"));
      assertThat(undone).filteredOn(span -> span.parentId().isEmpty()).hasSize(1);
      assertThat(undone)
          .filteredOn(span -> span.remote().equals("stock-database"))
          .map(span -> ancestry(undone, span))
          .anyMatch(path -> path.contains("saga place-order > order: try hold-stock > stock: "))
          .anyMatch(path -> path.contains("saga place-order > order: cancel hold-stock > stock: "));

      assertThat(traces(zipkin, "spanName=saga+place-order&annotationQuery=quorate.tx.recovered"))
          .isNotEmpty()
          .allSatisfy(trace ->
              assertThat(trace)
                  .filteredOn(span -> span.name().equals("saga place-order"))
                  .allMatch(span -> ancestry(trace, span).startsWith("quorate-gateway")));
    }
  }

  /** Returns the path from the topmost ancestor that the trace contains down to a span. */
  private static String ancestry(List<Span> trace, Span span) {
    return trace.stream()
            .filter(other -> other.id().equals(span.parentId()))
            .findAny()
            .map(parent -> ancestry(trace, parent) + " > ")
            .orElse("")
        + span.service()
        + ": "
        + span.name();
  }

  /** Returns the matching traces, oldest first: the newest may still be incomplete. */
  private List<List<Span>> traces(String zipkin, String query) throws Exception {
    URI search = URI.create(zipkin + "/api/v2/traces?limit=1000&" + query);
    String found =
        http.send(HttpRequest.newBuilder(search).build(), BodyHandlers.ofString()).body();
    return JsonParser.parseString(found).getAsJsonArray().asList().stream()
        .map(JsonElement::getAsJsonArray)
        .sorted(
            Comparator.comparingLong(
                trace -> trace.get(0).getAsJsonObject().get("timestamp").getAsLong()))
        .map(TraceTest::spans)
        .toList();
  }

  private static List<Span> spans(JsonArray trace) {
    return trace.asList().stream()
        .map(JsonElement::getAsJsonObject)
        .map(span ->
            new Span(
                text(span, "id"),
                text(span, "parentId"),
                text(span, "name"),
                text(span.getAsJsonObject("localEndpoint"), "serviceName"),
                text(span.getAsJsonObject("remoteEndpoint"), "serviceName"),
                span.getAsJsonObject("tags")))
        .toList();
  }

  private static String text(JsonObject object, String name) {
    return object != null && object.has(name) ? object.get(name).getAsString() : "";
  }
}
