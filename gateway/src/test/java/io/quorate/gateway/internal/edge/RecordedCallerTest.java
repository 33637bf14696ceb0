package io.quorate.gateway.internal.edge;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.quorate.gateway.internal.call.RouteTable;
import io.quorate.gateway.internal.docs.DocsPages;
import io.quorate.gateway.internal.guard.Callers;
import io.quorate.gateway.internal.guard.ClaimHeaders;
import io.quorate.gateway.internal.guard.GuardRules;
import io.quorate.gateway.internal.guard.Guards;
import io.quorate.gateway.internal.guard.TokenIssuer;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.HandlerServer;
import io.quorate.gateway.internal.json.JsonSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tokens are verified on other threads, but an exchange is confined to its event loop. */
@Timeout(300)
class RecordedCallerTest {
  private final List<String> recorded = new CopyOnWriteArrayList<>();

  @Test
  void caller_without_the_scope_is_recorded_on_the_event_loop(@TempDir Path folder)
      throws Exception {
    ECKey key = new ECKeyGenerator(Curve.P_256).generate();
    Path keys = Files.writeString(folder.resolve("keys.json"), new JWKSet(key).toString(true));
    String claims = "{\"iss\":\"a\",\"aud\":\"b\",\"sub\":\"ann\",\"exp\":4000000000}";
    SignedJWT token = new SignedJWT(new JWSHeader(JWSAlgorithm.ES256), JWTClaimsSet.parse(claims));
    token.sign(new ECDSASigner(key));
    Callers callers =
        new Callers(
            true,
            List.of(new TokenIssuer("a", Set.of("b"), keys.toString())),
            Map.of(),
            Optional.empty(),
            ClaimHeaders.NONE);
    GuardRules rules =
        new GuardRules(
            "docs", callers, false, List.of("docs"), Optional.empty(), Optional.empty(), false);
    RouteTable routes = new RouteTable.Builder(JsonSettings.defaults()).build();
    DocsPages pages =
        new DocsPages("/docs", new Guards().of(rules), routes, each -> Exchange.Listener.ANSWERED);

    try (HandlerServer server = new HandlerServer(each -> pages.handle(recording(each)))) {
      assertThat(server.send("GET", "/docs").statusCode()).isEqualTo(401);
      String bearer = "Bearer " + token.serialize();
      assertThat(server.send("GET", "/docs", "authorization", bearer).statusCode()).isEqualTo(403);
    }
    assertThat(recorded).containsExactly("", "token:ann");
  }

  /** The exchange rejects a caller from another thread, which would make the response a 500. */
  private Exchange recording(Exchange exchange) {
    ResponseFilter.editHeaders(exchange, headers -> recorded.add(exchange.caller()));
    return exchange;
  }
}
