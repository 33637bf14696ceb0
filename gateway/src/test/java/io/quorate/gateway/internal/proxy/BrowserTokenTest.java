package io.quorate.gateway.internal.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tokens in cookies, and their claims as headers. */
@Timeout(300)
class BrowserTokenTest {
  private String token;
  private Site site;

  @BeforeEach
  void start(@TempDir Path files) throws Exception {
    site = new Site(files);
    ECKey key = new ECKeyGenerator(Curve.P_256).generate();
    Files.writeString(files.resolve("keys.json"), "{\"keys\":[" + key.toPublicJWK() + "]}");
    SignedJWT jwt =
        new SignedJWT(
            new JWSHeader(JWSAlgorithm.ES256),
            JWTClaimsSet.parse(
                Map.of(
                    "iss",
                    "a",
                    "aud",
                    "b",
                    "sub",
                    "ann",
                    "exp",
                    4_000_000_000L,
                    "name",
                    " Zoë\r\n",
                    "https://a.example/realm",
                    Map.of("roles", List.of("read", "a,admin")))));
    jwt.sign(new ECDSASigner(key));
    token = jwt.serialize();
    site.configure(
        """
        cors: {origins: ['https://app.example'], credentials: true}
        callers:
          tokens: {issuer: a, audience: b, keys: keys.json}
          cookie: token
          claims: {x-name: name, x-roles: 'https://a.example/realm.roles', x-tenant: tenant}
        routes: [{name: web, to: $A, rules: [{path: /open, public: true}]}]
        """);
  }

  @AfterEach
  void stop() throws IOException {
    site.close();
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          POST, Sec-Fetch-Site: same-origin,                              200
          GET,  Sec-Fetch-Site: none,                                     200
          POST, Origin: http://shop.example,                              200
          POST, Sec-Fetch-Site: cross-site|Origin: https://app.example,   200
          GET,  Accept: text/event-stream,                                200
          GET,  Sec-Fetch-Site: cross-site,                               403
          POST, Sec-Fetch-Site: same-site,                                403
          POST, Origin: null,                                             403
          POST, Origin: http://shop.example.test,                         403
          POST, Origin: http://shop.example:81,                           403
          GET,  Referer: http://b.test/http://shop.example/,              403
          POST, Accept: text/html,                                        403
          GET,  Connection: upgrade|Upgrade: websocket|Origin: http://b,  403
          GET,  Cookie: token=other,                                      401
          GET,  Authorization: Bearer other,                              401
          """)
  void cookie_is_accepted_only_from_a_trusted_origin(String method, String headers, int status)
      throws Exception {
    assertThat(site.call(method + " /", "Cookie: xtoken=1; token=" + token, headers).status())
        .isEqualTo(status);
    assertThat(site.a.requests)
        .hasSize(status == 200 ? 1 : 0)
        .allMatch(each -> each.all("authorization").equals(List.of("Bearer " + token)));
  }

  @Test
  void claims_replace_the_headers_of_the_client() throws Exception {
    String forged =
        "X-Name: forged|X_Roles: forged|x.tenant: forged|X-Tenant: forged|Connection:"
            + " x-name|Authorization: Bearer "
            + token;
    site.call("GET /", forged);
    assertThat(site.a.requests.take().headers())
        .contains("x-name: %20Zo%C3%AB%0D%0A", "x-roles: read,a%2Cadmin")
        .noneMatch(each -> each.endsWith("forged"));
    site.call("GET /open", forged);
    assertThat(site.a.requests.take().headers())
        .noneMatch(each -> each.matches("x.(name|roles|tenant).*"));
  }
}
