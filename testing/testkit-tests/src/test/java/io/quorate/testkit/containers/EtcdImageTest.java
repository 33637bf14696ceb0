package io.quorate.testkit.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.Containers;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.testcontainers.containers.GenericContainer;

/** Smoke tests for the etcd container image, through its JSON gateway. */
@Tag("containers")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class EtcdImageTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(120);

  private final GenericContainer<?> etcd = Containers.etcd();
  private final HttpClient http = HttpClient.newHttpClient();

  @BeforeAll
  void start() {
    etcd.start();
  }

  @AfterAll
  void stop() {
    etcd.stop();
    http.close();
  }

  @Test
  void the_server_reports_its_version() throws Exception {
    HttpResponse<String> response =
        http.send(
            HttpRequest.newBuilder(uri("/version")).timeout(TIMEOUT).build(),
            HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.body()).containsPattern("\"etcdserver\":\"3\\.\\d+\\.\\d+\"");
  }

  @Test
  void a_get_returns_the_last_put_with_its_version_and_revisions() throws Exception {
    long first = revision(put("colour", "red"));
    long second = revision(put("colour", "green"));
    assertThat(second).isEqualTo(first + 1);

    String got = post("/v3/kv/range", "{\"key\":\"%s\"}".formatted(encoded("colour")));
    assertThat(field(got, "value")).isEqualTo(encoded("green"));
    assertThat(field(got, "version")).isEqualTo("2");
    assertThat(field(got, "create_revision")).isEqualTo(Long.toString(first));
    assertThat(field(got, "mod_revision")).isEqualTo(Long.toString(second));
  }

  @Test
  void of_two_transactions_that_compare_the_same_revision_one_wins() throws Exception {
    long seen = revision(put("lock", "free"));
    String mine = swap("lock", seen, "mine");
    String yours = swap("lock", seen, "yours");
    assertThat(mine).contains("\"succeeded\":true");
    assertThat(yours).as("etcd omits fields that are false").doesNotContain("succeeded");

    String got = post("/v3/kv/range", "{\"key\":\"%s\"}".formatted(encoded("lock")));
    assertThat(field(got, "value")).isEqualTo(encoded("mine"));
  }

  private String put(String key, String value) throws IOException, InterruptedException {
    return post(
        "/v3/kv/put", "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(encoded(key), encoded(value)));
  }

  private String swap(String key, long expectedRevision, String value)
      throws IOException, InterruptedException {
    return post(
        "/v3/kv/txn",
        """
        {"compare":[{"key":"%1$s","target":"MOD","result":"EQUAL","mod_revision":"%2$d"}],
         "success":[{"request_put":{"key":"%1$s","value":"%3$s"}}]}
        """
            .formatted(encoded(key), expectedRevision, encoded(value)));
  }

  private String post(String path, String body) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(uri(path))
            .timeout(TIMEOUT)
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response.body();
  }

  private URI uri(String path) {
    return URI.create("http://" + Containers.address(etcd) + path);
  }

  private static String encoded(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  private static long revision(String response) {
    return Long.parseLong(field(response, "revision"));
  }

  private static String field(String response, String name) {
    Matcher field = Pattern.compile("\"" + name + "\":\"([^\"]*)\"").matcher(response);
    assertThat(field.find()).as(name + " in " + response).isTrue();
    return field.group(1);
  }
}
