package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The keys and values of instances in each layout. */
final class ServiceLayoutTest {
  private static final ServiceLayout OWN = ServiceLayout.quorate("quorate/v1/services");
  private static final ServiceLayout ENDPOINTS = ServiceLayout.endpoints("foo/bar");
  private static final ServiceLayout GO_ZERO = ServiceLayout.hostPort("");
  private static final Instance PLAIN = Instance.of("orders", "10.0.0.1").port("grpc", 8080);

  private static Instance read(ServiceLayout layout, String value) {
    return layout.read("orders", "a", ByteString.copyFromUtf8(value));
  }

  private static String write(ServiceLayout layout, Instance instance) {
    return layout.write(instance, "owner", 1).toStringUtf8();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "10.0.0.1:8080",
        " 10.0.0.1:8080\n",
        "{\"Op\":0,\"Addr\":\"10.0.0.1:8080\",\"Metadata\":null}",
        "{\"Op\":0,\"Addr\":\"10.0.0.1:8080\",\"Metadata\":\"\"}",
        "{\"addr\":\"10.0.0.1:8080\"}",
        "{\"host\":\"10.0.0.1\",\"ports\":{\"grpc\":8080},\"metadata\":null,\"serving\":null}",
        "{\"host\":\"10.0.0.1\",\"ports\":{\"grpc\":8080,\"http\":null},\"metadata\":{\"a\":null}}",
        "{\"host\":\"10.0.0.1\",\"ports\":{\"grpc\":8080},\"status\":\"serving\"}",
        "{\"host\":\"10.0.0.1\",\"ports\":{\"grpc\":8080},\"status\":\"\",\"zone\":\"\"}"
      })
  void every_format_is_read_in_every_layout(String value) {
    assertThat(read(OWN, value)).isEqualTo(PLAIN.id("a"));
    assertThat(read(ENDPOINTS, value)).isEqualTo(PLAIN.id("a"));
    assertThat(read(GO_ZERO, value).id("a")).isEqualTo(PLAIN.id("a"));
  }

  @Test
  void every_json_field_except_the_host_may_be_null() {
    String value =
        """
        {"host":"h","ports":null,"zone":null,"weight":null,"metadata":null,"status":null,\
        "owner":null,"epoch":null}\
        """;
    assertThat(read(OWN, value)).isEqualTo(Instance.of("orders", "h").id("a"));
  }

  @Test
  void metadata_of_any_type_is_read() {
    Instance instance =
        read(
            ENDPOINTS,
            """
            {"Op":0,"Addr":"h:1","Metadata":{"weight":5,"zone":"eu","version":"2","n":1.5,\
            "canary":true,"tags":["a"],"none":null}}\
            """);
    assertThat(instance.weight()).isEqualTo(5);
    assertThat(instance.zone()).isEqualTo("eu");
    assertThat(instance.metadata())
        .isEqualTo(Map.of("version", "2", "n", "1.5", "canary", "true", "tags", "[\"a\"]"));
    assertThat(read(ENDPOINTS, "{\"Addr\":\"h:1\",\"Metadata\":\"blue\"}").metadata())
        .isEqualTo(Map.of("metadata", "blue"));
    assertThat(read(ENDPOINTS, "{\"Addr\":\"h:1\",\"Metadata\":{\"weight\":-1}}"))
        .returns(100, Instance::weight)
        .returns(Map.of("weight", "-1"), Instance::metadata);
  }

  @Test
  void deeply_nested_values_cannot_overflow_the_stack() {
    String deep = "[".repeat(100_000) + "]".repeat(100_000);
    assertThatThrownBy(() -> read(ENDPOINTS, "{\"Addr\":\"h:1\",\"Metadata\":" + deep + "}"))
        .isInstanceOf(RuntimeException.class);
    String inString = "{\"Addr\":\"h:1\",\"Metadata\":\"{\\\"a\\\":" + deep + "}\"}";
    assertThat(read(ENDPOINTS, inString).metadata()).containsOnlyKeys("metadata");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "h",
        ":80",
        "h:0",
        "h:65536",
        "::1:80",
        "unix:///a",
        "{}",
        "{\"Addr\":\"\"}",
        "{"
      })
  void a_value_without_an_address_is_rejected_with_the_rule(String value) {
    assertThatThrownBy(() -> read(ENDPOINTS, value)).hasMessageContaining("(expected: ");
  }

  @Test
  void keys_and_values_match_the_go_libraries() {
    assertThat(ENDPOINTS.key(PLAIN).toStringUtf8()).isEqualTo("foo/bar/orders/10.0.0.1:8080");
    assertThat(ServiceLayout.endpoints("/services/").key(PLAIN).toStringUtf8())
        .isEqualTo("/services/orders/10.0.0.1:8080");
    assertThat(write(ENDPOINTS, PLAIN))
        .isEqualTo("{\"Op\":0,\"Addr\":\"10.0.0.1:8080\",\"Metadata\":null}");
    assertThat(GO_ZERO.key(PLAIN).toStringUtf8()).matches("orders/\\d+");
    assertThat(GO_ZERO.key(PLAIN.id("7")).toStringUtf8()).isEqualTo("orders/7");
    assertThat(write(GO_ZERO, PLAIN)).isEqualTo("10.0.0.1:8080");
  }

  /** grpc-go panics when it compares two addresses whose metadata is a map. */
  @Test
  void metadata_is_written_as_a_string_and_read_back() {
    Instance full = PLAIN.id("a").weight(20).zone("eu").metadata("version", "2");
    String value = write(ENDPOINTS, full);
    assertThat(value).contains("\"Metadata\":\"{");
    assertThat(read(ENDPOINTS, value)).isEqualTo(full);
  }

  @Test
  void the_port_is_that_of_the_protocol() {
    ServiceLayout http = GO_ZERO.protocol("http");
    assertThat(write(http, PLAIN.port("http", 80))).isEqualTo("10.0.0.1:80");
    assertThat(read(http, "h:80").ports()).isEqualTo(Map.of("http", 80));
    assertThatThrownBy(() -> http.key(PLAIN))
        .hasMessageStartingWith("ports: {grpc=8080} (expected: one named http");
  }

  @ParameterizedTest
  @CsvSource({
    "2001:db8::1,            2001:db8::1,    [2001:db8::1]:80",
    "2001:db8:0:0:0:0:0:1%eth0, 2001:db8:0:0:0:0:0:1, [2001:db8:0:0:0:0:0:1]:80",
    "[fd00::1%en0],          [fd00::1],      [fd00::1]:80",
    "fe80::1%eth0.100,       fe80::1%eth0.100, [fe80::1%eth0.100]:80",
    "[FE80::1%2],            [FE80::1%2],    [FE80::1%2]:80"
  })
  void an_ipv6_address_keeps_its_zone_only_if_it_is_link_local(
      String given, String host, String address) {
    Instance instance = Instance.of("orders", given).port("grpc", 80);
    assertThat(instance.host()).isEqualTo(host);
    assertThat(instance.id()).isEqualTo(host + ":80");
    assertThat(write(GO_ZERO, instance)).isEqualTo(address);
    assertThat(read(GO_ZERO, address).host()).isEqualTo(host.replaceAll("[\\[\\]]", ""));
  }

  @Test
  void arguments_are_checked() {
    for (String wrong : List.of("a\n", "x".repeat(1_001))) {
      assertThatThrownBy(() -> ServiceLayout.endpoints(wrong)).hasMessageStartingWith("prefix: ");
    }
    assertThatThrownBy(() -> GO_ZERO.protocol(" ")).hasMessageStartingWith("protocol: ");
  }
}
