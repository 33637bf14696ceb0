package io.quorate.gateway.internal.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.quorate.gateway.GatewayConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Selection of HTTP routes and rules, including alternative spellings of hosts and paths. */
@Timeout(300)
class ProxyRoutingTest {
  private Site site;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    site = new Site(directory);
  }

  @AfterEach
  void stop() throws IOException {
    site.close();
  }

  private static final String PROTECTED =
      Site.CALLERS
          + """
          routes:
            - name: web
              to: $A
              public: true
              rules:
                - {path: /admin, public: false}
                - {path: /admin/reports, timeout: 5min}
                - {path: /admin/login, public: true}
                - {path: /orders, methods: [POST, DELETE], public: false}
                - {path: /orders/export, methods: GET, public: false}
                - {path: /internal, hidden: true}
                - {path: /search, limit: 2/h, importance: sheddable}
          """;

  @Test
  void most_specific_host_wins_and_then_the_longest_prefix() throws Exception {
    site.configure(
        """
        routes:
          - {name: any, to: $A, path: /api/v1/items, headers: {response: {set: {route: any}}}}
          - {name: wide, to: $A, host: "*.example", path: /api, headers: {response: {set: {route: wide}}}}
          - {name: sub, to: $A, host: "*.shop.example", headers: {response: {set: {route: sub}}}}
          - {name: api, to: $A, host: [Shop.example, "[::1]"], path: /api/, headers: {response: {set: {route: api}}}}
          - {name: v1, to: $A, host: shop.example, path: /api/v1, headers: {response: {set: {route: v1}}}}
        """);
    for (String example :
        List.of(
            "shop.example /api api",
            "shop.example /api/ api",
            "shop.example /api?x api",
            "shop.example /api/v10 api",
            "shop.example /api/v1/items v1",
            "SHOP.Example.:8443 /api/v1 v1",
            "[::1]:80 /api api",
            "a.b.shop.example /api/v1/items sub",
            "myshop.example /api/v1/items wide",
            "other /api/v1/items any",
            "shop.example /apix 404",
            "example /api 404",
            "shop.example.. /api 400",
            "shop%2eexample /api 400",
            "me@shop.example /api 400",
            "shop.example:80x /api 400",
            "other,shop.example /api 400")) {
      String[] parts = example.split(" ", -1);
      Wire.Message response = site.call("GET " + parts[1], "Host: " + parts[0]);
      assertThat(
              response.status() == 200 ? response.all("route").getFirst() : "" + response.status())
          .as(example)
          .isEqualTo(parts[2]);
    }
  }

  @Test
  void prefix_is_stripped_and_reported() throws Exception {
    site.route("to: $A, path: /api/café, strip_prefix: true");
    Map<String, String> targets =
        Map.of("", "/", "/", "/", "?a=/b", "/?a=/b", "/x%2Fy//z?q", "/x%2Fy//z?q");

    for (Map.Entry<String, String> each : targets.entrySet()) {
      site.call("GET /api/caf%c3%a9" + each.getKey());
      Wire.Message got = site.a.requests.take();
      assertThat(got.target()).isEqualTo(each.getValue());
      assertThat(got.all("x-forwarded-prefix")).containsExactly("/api/caf%C3%A9");
    }
  }

  @Test
  void dot_segments_and_malformed_paths_are_rejected() throws Exception {
    site.route("to: $A");
    for (String path :
        List.of(
            "/a/../b",
            "/a/./b",
            "/a/..",
            "/.",
            "/a/%2e%2E/b",
            "/a/.%2e",
            "/a/..;x/b",
            "/a/.;/b",
            "/a/..%3Bx/b",
            "/a/..%2fb",
            "/a%2F..%2Fb",
            "/a\\..\\b",
            "/a/..%5Cb",
            "/a/..%20/b",
            "/a;x%2F..",
            "/a%00",
            "/a%2",
            "/a%u002e",
            "/a#b")) {
      assertThat(site.call("GET " + path).status()).as(path).isEqualTo(400);
    }
    assertThat(site.a.requests).isEmpty();
  }

  @Test
  void unusual_paths_that_bypass_no_rule_are_forwarded_unchanged() throws Exception {
    site.configure(PROTECTED);
    for (String path :
        List.of(
            "/.well-known/x",
            "/a..b/...",
            "/a//b",
            "/a%2Fb",
            "/a;v=1/b",
            "/A/%E9",
            "/administrator",
            "/x/admin")) {
      assertThat(site.call("GET " + path).status()).as(path).isEqualTo(200);
      assertThat(site.a.requests.take().target()).isEqualTo(path);
    }
  }

  @Test
  void alternative_spellings_cannot_bypass_access_rules() throws Exception {
    site.configure(PROTECTED);
    for (String path :
        List.of(
            "/%61dmin",
            "//admin",
            "/admin;x",
            "/;x/admin",
            "/admin%2Fx",
            "/%2fadmin",
            "/admin\\x",
            "/admin%5cx",
            "/ADMIN",
            "/admin%20",
            "/adm%C4%B1n",
            "/admin/%6cogin",
            "/admin//login",
            "/admin/login;x",
            "/admin/login%2Fx",
            "/admin/LOGIN",
            "/Internal")) {
      assertThat(site.call("GET " + path).status()).as(path).isEqualTo(400);
    }
    assertThat(site.call("post /orders").status()).isEqualTo(501);
    assertThat(site.call("TRACE /").status()).isEqualTo(501);
    assertThat(site.call("PUT /orders", "X-HTTP-Method-Override: delete").status()).isEqualTo(400);
    assertThat(site.call("POST /admin", "Content-Type: application/grpc").status()).isEqualTo(505);
    assertThat(site.call("POST /admin/x", "Content-Type: application/grpc-web").toString())
        .contains("no such method");
    assertThat(site.a.requests).isEmpty();
  }

  @Test
  void rules_select_by_path_and_method_and_inherit_from_those_around_them() throws Exception {
    site.configure(PROTECTED);
    for (String request :
        List.of(
            "GET /admin",
            "GET /admin/",
            "GET /admin/reports/1",
            "POST /orders/1",
            "DELETE /orders/export",
            "GET /orders/export")) {
      Wire.Message refusal = site.call(request);
      assertThat(refusal.status()).as(request).isEqualTo(401);
      assertThat(refusal.names()).contains("www-authenticate");
      assertThat(site.a.requests).isEmpty();
      assertThat(site.call(request, Site.KEY).status()).as(request).isEqualTo(200);
      assertThat(site.a.requests.take().all("quorate-caller")).containsExactly("key:press");
    }
    assertThat(site.connect().send(Site.head("HEAD /orders/export")).head().status())
        .isEqualTo(401);
    for (String request :
        List.of("GET /", "POST /admin/login", "GET /orders/1", "PUT /orders/export")) {
      assertThat(site.call(request).status()).as(request).isEqualTo(200);
    }
    assertThat(site.call("GET /internal/x", Site.KEY).status()).isEqualTo(404);
  }

  @Test
  void rule_limits_its_own_requests_and_keeps_its_count_over_a_reload() throws Exception {
    site.configure(PROTECTED);
    site.call("GET /search");
    site.call("POST /search/x");
    site.configure(PROTECTED);

    Wire.Message refusal = site.call("GET /search");

    assertThat(refusal.status()).isEqualTo(429);
    assertThat(refusal.names()).contains("retry-after");
    assertThat(site.a.requests)
        .hasSize(2)
        .allMatch(each -> each.headers().contains("quorate-importance: sheddable"));
    assertThat(site.call("GET /").status()).isEqualTo(200);
  }

  @Test
  void body_waits_for_the_token_check_and_only_the_verified_token_is_forwarded(@TempDir Path files)
      throws Exception {
    ECKey key = new ECKeyGenerator(Curve.P_256).keyID("k").generate();
    Path keys = Files.writeString(files.resolve("keys.json"), new JWKSet(key).toString());
    site.configure(
        "callers: {tokens: {issuer: i, audience: shop, keys: '%s'}}\nroutes: [{name: web, to: $A}]"
            .formatted(keys));
    SignedJWT token =
        new SignedJWT(
            new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("k").build(),
            JWTClaimsSet.parse(
                Map.of("iss", "i", "aud", "shop", "sub", "ann", "exp", 4_000_000_000L)));
    token.sign(new ECDSASigner(key));
    String valid = "Bearer " + token.serialize();

    assertThat(
            site.connect()
                .send(Site.head("POST /", "Authorization: Bearer x", "Content-Length: 3") + "tea")
                .read()
                .status())
        .isEqualTo(401);
    assertThat(site.a.connections).isEmpty();
    site.connect()
        .send(
            Site.head(
                    "POST /",
                    "Authorization: Bearer x",
                    "Authorization: " + valid,
                    "Transfer-Encoding: chunked")
                + "2|te|1|a|0||")
        .read();

    Wire.Message got = site.a.requests.remove();
    assertThat(got.all("authorization")).containsExactly(valid);
    assertThat(got.all("quorate-caller")).containsExactly("token:ann");
    assertThat(got.body()).isEqualTo("tea");
  }

  @Test
  void canary_is_selected_by_header_and_by_sticky_percentage() throws Exception {
    site.route("to: $A, canary: {to: [$B], percent: 30, by: x-user, header: x-beta=yes}");
    Wire client = site.connect();
    int onCanary = 0;
    for (int user = 0; user < 100; user++) {
      String request = Site.head("GET /", "X-User: " + user);
      String version = client.send(request).read().body();
      assertThat(client.send(request).read().body()).isEqualTo(version);
      assertThat(client.send(Site.head("GET /", "X-User: " + user, "X-Beta: yes")).read().body())
          .isEqualTo("b");
      onCanary += version.equals("b") ? 1 : 0;
    }
    assertThat(onCanary).isBetween(20, 40);
  }

  @Test
  void rule_requires_its_scopes() throws Exception {
    site.configure(
        Site.CALLERS.replace("name: press", "name: press, scopes: read")
            + "routes: [{name: web, to: $A, scopes: read, timeout: 1h,"
            + " rules: [{path: /admin, scopes: admin, timeout: none}]}]");
    assertThat(site.call("GET /", Site.KEY).status()).isEqualTo(200);
    assertThat(site.call("GET /admin/users", Site.KEY).status()).isEqualTo(403);
  }

  @Test
  void routes_are_listed() throws Exception {
    site.route("to: $A, host: shop.example, path: /api");

    assertThat(site.gateway().routes())
        .containsExactly("HTTP   shop.example/api/** → web (" + site.a.url() + ")");
  }

  @Test
  void mistakes_in_the_file_name_the_field_and_the_rule() {
    List<String> examples =
        List.of(
            "to: '127.0.0.1:80'", "routes[0].to: \"127.0.0.1:80\" (expected: http://HOST:PORT",
            "to: $A/base", "without a path",
            "to: 'http://127.0.0.1:70000'", "a port from 1 to 65535",
            "to: []", "at least one address",
            "to: [$A, 'https://127.0.0.1:1']", "routes[0].to[1]",
            "to: $A, tls: {}", "https, because the route has tls",
            "to: 'https://127.0.0.1:1', tls: {trust: missing.pem}", "missing.pem: cannot be read",
            "to: 'registry:///web'", "without a registry",
            "to: $A, path: api", "routes[0].path",
            "to: $A, path: /api/*", "without wildcards",
            "to: $A, path: /a/../b", "no dot segments",
            "to: $A, host: 'shop.example:80'", "without a port",
            "to: $A, timeout: 0s", "routes[0].timeout",
            "to: $A, headers: {request: {set: {content-length: 1}}}", "does not control",
            "to: $A, path: /a, rules: [{path: /b}]", "begins with the route's",
            "to: $A, rules: [{methods: post}]", "upper case",
            "to: $A, rules: [{hidden: true}]", "selects nothing",
            "to: $A, rules: [{path: /a}, {path: /a/}]", "a second rule",
            "to: $A, rules: [{path: /a/b, hidden: true}]}, {name: other, path: /a, to: $B",
                "which the route other serves",
            "to: $A}, {name: other, to: $B", "the same host and path as web",
            "to: $A}, {name: web, path: /b, to: $B", "each name once");
    for (int i = 0; i < examples.size(); i += 2) {
      String fields = examples.get(i);
      assertThatThrownBy(() -> site.route(fields), "%s", fields)
          .isInstanceOf(GatewayConfigException.class)
          .hasMessageContaining(examples.get(i + 1));
    }
  }
}
