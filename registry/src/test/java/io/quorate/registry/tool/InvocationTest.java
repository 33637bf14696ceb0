package io.quorate.registry.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class InvocationTest {
  private static Invocation parse(Map<String, String> environment, String... arguments) {
    return Invocation.parse(arguments, environment);
  }

  @Test
  void options_may_appear_in_any_position() {
    Invocation parsed =
        parse(Map.of(), "--json", "show", "--etcd", "http://a:1,b:2", "orders", "--namespace", "x");
    assertThat(parsed.words()).containsExactly("show", "orders");
    assertThat(parsed.isJson()).isTrue();
    assertThat(parsed.etcd()).hasToString("[http://a:1, http://b:2]");
    assertThat(parsed.config().namespace()).isEqualTo("x");
  }

  @Test
  void variables_of_etcdctl_are_used_where_an_option_is_missing() {
    Map<String, String> environment = Map.of("ETCDCTL_ENDPOINTS", "10.0.0.1:2379");
    assertThat(parse(environment, "list").etcd()).hasToString("[http://10.0.0.1:2379]");
    assertThat(parse(environment, "list", "--etcd", "http://b:1").etcd())
        .hasToString("[http://b:1]");
    assertThat(parse(Map.of("ETCDCTL_ENDPOINTS", ""), "list").etcd())
        .hasToString("[http://127.0.0.1:2379]");
  }

  @Test
  void a_password_on_the_command_line_overrides_the_variable() {
    Map<String, String> environment = Map.of("ETCDCTL_USER", "ops", "ETCDCTL_PASSWORD", "a:b");
    assertUser(parse(environment, "list"), "ops", "a:b");
    assertUser(parse(environment, "list", "--password", "c"), "ops", "c");
    assertUser(parse(environment, "list", "--user", "root:d:e"), "root", "d:e");
    assertUser(parse(environment, "list", "--user", "a:b", "--password", "c"), "a:b", "c");
  }

  private static void assertUser(Invocation parsed, String name, String password) {
    assertThat(parsed.etcd()).extracting("user", "password").containsExactly(name, password);
  }

  @Test
  void the_request_timeout_allows_for_a_cold_start() {
    assertThat(parse(Map.of(), "list").config().timeout()).hasSeconds(10);
  }

  @Test
  void invalid_options_are_rejected_by_name() {
    Map<List<String>, String> wrong =
        Map.of(
            List.of("list", "--etc", "x"), "--etc: unknown option",
            List.of("list", "--etcd"), "--etcd: missing (expected: ",
            List.of("list", "--etcd", ""), "url: ",
            List.of("list", "--user", "root"), "--user: no password (expected: ",
            List.of("list", "--cert", "a.pem"), "--cert and --key must be given together",
            List.of("list", "--cacert", "/no/such/file"), "--cacert: /no/such/file cannot be read");
    wrong.forEach((arguments, message) ->
        assertThatThrownBy(() -> parse(Map.of(), arguments.toArray(String[]::new)))
            .isInstanceOf(IllegalArgumentException.class)
            .hasMessageStartingWith(message));
  }
}
