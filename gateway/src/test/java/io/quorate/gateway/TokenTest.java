package io.quorate.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Several issuers, token formats, scopes, and protected documentation. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TokenTest {
  private static final String EDDSA = "{'alg':'EdDSA'}";
  private static final String CLAIMS = "'iss':'ed','aud':'shop','sub':'ann','exp':4000000000";
  private static final String GRANTED = CLAIMS + ",'scope':'read write'";

  private Shop shop;
  private Gateway gateway;
  private Path folder;
  private KeyPair ed;
  private KeyPair ec;
  private HttpServer failing;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    folder = directory;
    shop = new Shop();
    ed = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
    byte[] encoded = ed.getPublic().getEncoded();
    String x = base64(Arrays.copyOfRange(encoded, encoded.length - 32, encoded.length));
    Files.writeString(
        folder.resolve("ed.json"),
        json("{'keys':[{'kty':'OKP','crv':'Ed25519','x':'" + x + "'}]}"));
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    ec = generator.generateKeyPair();
    ECKey jwk = new ECKey.Builder(Curve.P_256, (ECPublicKey) ec.getPublic()).build();
    Files.writeString(folder.resolve("ec.json"), "{\"keys\":[" + jwk + "]}");
    // Without contexts it answers every request with 404.
    failing = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    failing.start();
    String top =
        """
        docs: {scopes: docs}
        callers:
          tokens:
            - {issuer: ed, audience: [shop, store], keys: ed.json}
            - {issuer: ec, audience: bank, keys: ec.json}
            - {issuer: down, audience: shop, keys: 'http://127.0.0.1:%d/keys'}
          keys:
            - {name: full, sha256: %s, scopes: [read, write, docs]}
            - {name: plain, sha256: %s}
        """
            .formatted(failing.getAddress().getPort(), sha256("full"), sha256("plain"));
    gateway = Shop.start(write(top, "scopes: [read, write]"));
  }

  @AfterAll
  void stop() {
    failing.stop(0);
    shop.close();
    gateway.close();
  }

  private Path write(String top, String service) throws Exception {
    return Files.writeString(
        folder.resolve("gateway.yaml"),
        "listen: 127.0.0.1:0\n%s\nservices:\n- {name: shop.Shop, to: '127.0.0.1:%d', %s}"
            .formatted(top, shop.servicePort(), service));
  }

  static String sha256(String key) throws GeneralSecurityException {
    return HexFormat.of()
        .formatHex(MessageDigest.getInstance("SHA-256").digest(key.getBytes(UTF_8)));
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  private static String base64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private String token(KeyPair key, String header, String claims) throws Exception {
    String signed =
        base64(json(header).getBytes(UTF_8))
            + "."
            + base64(json("{" + claims + "}").getBytes(UTF_8));
    Signature signature =
        Signature.getInstance(key.equals(ec) ? "SHA256withECDSAinP1363Format" : "Ed25519");
    signature.initSign(key.getPrivate());
    signature.update(signed.getBytes(UTF_8));
    return signed + "." + base64(signature.sign());
  }

  private HttpResponse<String> get(String path, String header, String value) throws Exception {
    return shop.send(Shop.request(gateway, path).header(header, value));
  }

  private HttpResponse<String> call(String token) throws Exception {
    return get("/v1/items/tea", "authorization", "Bearer " + token);
  }

  private static void assertInvalid(HttpResponse<String> response) {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(401);
    assertThat(response.headers().allValues("www-authenticate"))
        .containsExactly("Bearer error=\"invalid_token\"");
  }

  @Test
  void same_subject_of_two_issuers_is_two_callers() throws Exception {
    assertThat(call(token(ed, EDDSA, GRANTED)).headers().firstValue("seen-quorate-caller"))
        .hasValue("token:ed#ann");
    String other = GRANTED.replace("'ed'", "'ec'").replace("shop", "bank");
    assertThat(
            call(token(ec, "{'alg':'ES256'}", other)).headers().firstValue("seen-quorate-caller"))
        .hasValue("token:ec#ann");
  }

  @Test
  void key_and_audience_count_only_for_their_own_issuer() throws Exception {
    assertInvalid(call(token(ec, "{'alg':'ES256'}", GRANTED)));
    assertInvalid(call(token(ed, EDDSA, GRANTED.replace("shop", "bank"))));
    assertThat(call(token(ed, EDDSA, GRANTED.replace("shop", "store"))).statusCode())
        .isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'alg':'Ed25519'}",
        "{'alg':'EdDSA','typ':'JWT'}",
        "{'alg':'EdDSA','typ':'at+jwt'}",
        "{'alg':'EdDSA','typ':'application/at+JWT'}"
      })
  void header_of_an_access_token_is_accepted(String header) throws Exception {
    assertThat(call(token(ed, header, GRANTED)).statusCode()).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'alg':'EdDSA','typ':'logout+jwt'}",
        "{'alg':'EdDSA','crit':['x'],'x':1}",
        "{'alg':'EdDSA','kid':'other'}",
        "{'alg':'HS256'}",
        "{'alg':'none'}",
        "{'alg':null}",
        "{'alg':'EdDSA','jwk':{}}",
        "{'alg':'EdDSA','x5c':[null]}",
        "{'alg':'EdDSA','crit':[null]}",
        "[]",
        "null"
      })
  void invalid_header_is_an_invalid_token(String header) throws Exception {
    assertInvalid(call(token(ed, header, GRANTED)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'ann'      | null
          'ann'      | ''
          'ed'       | null
          'ed'       | 'unknown'
          'shop'     | null
          'shop'     | [null]
          4000000000 | null
          4000000000 | 'never'
          4000000000 | 1
          """)
  void invalid_claim_is_an_invalid_token(String valid, String invalid) throws Exception {
    assertInvalid(call(token(ed, EDDSA, GRANTED.replace(valid, invalid))));
  }

  @Test
  void wrong_signature_is_an_invalid_token() throws Exception {
    assertInvalid(
        call(token(KeyPairGenerator.getInstance("Ed25519").generateKeyPair(), EDDSA, GRANTED)));
    assertInvalid(call(token(ed, EDDSA, GRANTED).replaceFirst("[^.]*$", "AAAA")));
    assertInvalid(call(token(ec, "{'alg':'ES384'}", GRANTED.replace("'ed'", "'ec'"))));
  }

  @Test
  void outage_of_one_issuer_is_503_for_its_tokens_only() throws Exception {
    for (int i = 0; i < 8; i++) {
      HttpResponse<String> response = call(token(ed, EDDSA, GRANTED.replace("'ed'", "'down'")));
      assertThat(response.statusCode()).isEqualTo(503);
      assertThat(response.headers().firstValue("retry-after")).hasValue("2");
      assertThat(response.body()).doesNotContain("127.0.0.1");
    }
    assertThat(call(token(ed, EDDSA, GRANTED)).statusCode()).isEqualTo(200);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'scope':'write other read'         | 200
          'scope':['read','write']           | 200
          'scp':'read write'                 | 200
          'scope':'read','scp':[7,'write']   | 200
          'scope':'read'                     | 403
          'scope':'read writer'              | 403
          'scope':'READ WRITE'               | 403
          'scope':{'read':1,'write':1}       | 403
          'other':'read write'               | 403
          """)
  void all_scopes_are_required(String claim, int status) throws Exception {
    assertThat(call(token(ed, EDDSA, CLAIMS + "," + claim)).statusCode()).isEqualTo(status);
  }

  @Test
  void api_key_has_scopes() throws Exception {
    assertThat(get("/v1/items/tea", "x-api-key", "full").statusCode()).isEqualTo(200);
    HttpResponse<String> response = get("/v1/items/tea", "x-api-key", "plain");
    assertThat(response.statusCode()).isEqualTo(403);
    assertThat(response.headers().allValues("www-authenticate"))
        .containsExactly("Bearer error=\"insufficient_scope\", scope=\"read write\"");
  }

  @Test
  void protected_documentation_needs_its_scope() throws Exception {
    String document = "/docs/openapi.json";
    HttpResponse<String> anonymous = shop.send(Shop.request(gateway, document));
    assertThat(anonymous.statusCode()).isEqualTo(401);
    assertThat(anonymous.headers().firstValue("www-authenticate")).hasValue("Bearer");
    assertThat(anonymous.body()).startsWith("{\"code\":16,");
    assertThat(get(document, "x-api-key", "plain").statusCode()).isEqualTo(403);
    assertThat(get(document, "x-api-key", "full").headers().firstValue("cache-control"))
        .hasValue("no-store");
    String token = token(ed, EDDSA, CLAIMS + ",'scope':'docs'");
    assertThat(get(document, "authorization", "Bearer " + token).body()).contains("/v1/items");

    HttpResponse<String> page = shop.send(Shop.request(gateway, "/docs"));
    assertThat(page.statusCode()).isEqualTo(401);
    assertThat(page.body()).startsWith("<!doctype html>").doesNotContain("/v1/items");
  }

  @Test
  void documentation_is_public_by_default_and_can_be_turned_off() throws Exception {
    String callers = "callers: {keys: []}\n";
    try (Gateway other = Shop.start(write(callers + "docs: {path: /api}", ""))) {
      assertThat(shop.send(Shop.request(other, "/api")).statusCode()).isEqualTo(200);
      for (String off : new String[] {"none", "false"}) {
        other.reload(write(callers + "docs: " + off, ""));
        assertThat(shop.send(Shop.request(other, "/api")).statusCode()).isEqualTo(404);
        assertThat(shop.send(Shop.request(other, "/docs")).statusCode()).isEqualTo(404);
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ``                  | scopes: a               | scopes without callers
          callers: {keys: []} | scopes: a, public: true | scopes with public: true
          callers: {keys: []} | scopes: 'a b'           | scopes: "a b" (expected: one scope
          callers: {keys: []} | scopes: ['a"']          | scopes[0]: "a"" (expected: one scope
          docs: {public: false} | ``                    | docs: public: false without callers
          docs: {scopes: a}   | ``                      | docs.scopes: scopes without callers
          docs: {path: docs}  | ``                      | docs.path: "docs" (expected: a path
          cors: {credentials: true} | ``                | cors: no origins
          cors: {origins: '*', credentials: true} | ``  | cors: credentials with the origin *
          callers: {tokens: {issuer: a, audience: [], keys: k}} | `` | at least one audience
          callers: {tokens: [&a {issuer: a, audience: b, keys: k}, *a]} | `` | each issuer once
          callers: {tokens: [&a {issuer: 'a#b', audience: b, keys: k}, *a]} | `` | no # if
          """)
  void invalid_configuration_is_rejected(String top, String service, String message)
      throws Exception {
    Path file = write(top, service);
    assertThatThrownBy(() -> Gateway.routes(file))
        .isInstanceOf(GatewayConfigException.class)
        .hasMessageStartingWith(file + ":")
        .hasMessageContaining(message);
  }
}
