package io.quorate.gateway.internal.guard;

import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A remembered token saves the check of its signature, and no other check. */
@Timeout(300)
class TokenVerifierTest {
  private static final String ISSUER = "https://login.example";

  private final ECKey first = new ECKeyGenerator(Curve.P_256).keyID("first").generate();
  private final ECKey second = new ECKeyGenerator(Curve.P_256).keyID("second").generate();
  private final AtomicLong now = new AtomicLong();
  private volatile List<JWK> published = List.of(first);
  private final IssuerKeys keys =
      new IssuerKeys(
          ISSUER,
          () -> {
            if (published.isEmpty()) {
              throw new IOException("the issuer is down");
            }
            return new JWKSet(published).toPublicJWKSet();
          },
          now::get);
  private final TokenVerifier verifier = verifierFor("shop");

  TokenVerifierTest() throws JOSEException {}

  private TokenVerifier verifierFor(String audience) {
    return new TokenVerifier(Map.of(new TokenIssuer(ISSUER, Set.of(audience), "keys"), keys));
  }

  @SuppressWarnings("JavaUtilDate") // Nimbus's API.
  private static String token(ECKey key, Duration lifetime) throws JOSEException {
    var claims =
        new JWTClaimsSet.Builder()
            .issuer(ISSUER)
            .audience("shop")
            .subject("ann")
            .expirationTime(Date.from(Instant.now().plus(lifetime)))
            .build();
    var header = new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build();
    SignedJWT jwt = new SignedJWT(header, claims);
    jwt.sign(new ECDSASigner(key));
    return jwt.serialize();
  }

  /** The first use fetches the keys, and the second is remembered. */
  private String remembered(Duration lifetime) throws JOSEException {
    String token = token(first, lifetime);
    await()
        .until(() -> {
          var _ = catchThrowable(() -> verifier.verify(token).join());
          return isRemembered(token);
        });
    return token;
  }

  private boolean isRemembered(String token) {
    SignedTokens signed = keys.signed();
    return signed != null && signed.contains(SignedTokens.Digest.of(token));
  }

  /** Makes the next request wait for a fetch, and lets one be sent. */
  private void refetch(List<JWK> next) throws JOSEException {
    published = next;
    now.addAndGet(IssuerKeys.REFRESH.toNanos());
    String other = token(first, Duration.ofDays(2));
    var _ = catchThrowable(() -> verifier.verify(other).join());
  }

  private static void assertRejected(TokenVerifier by, String token, String why) {
    assertThatThrownBy(() -> by.verify(token).join()).hasMessageContaining(why);
  }

  @Test
  void a_remembered_token_is_admitted_on_the_calling_thread() throws Exception {
    String token = remembered(Duration.ofDays(1));

    assertThat(verifier.verify(token))
        .isCompletedWithValueMatching(caller -> caller.name().equals("token:ann"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "..",
        "H.P",
        "H.P.",
        "H.P.S.S",
        "H.P.S.S.S",
        ".P.S",
        "bnVsbA.P.S",
        "H..S",
        "H.bnVsbA.S",
        "H.W10.S",
        "H.P!.S"
      })
  void a_malformed_copy_of_a_remembered_token_is_rejected(String shape) throws Exception {
    String[] parts = remembered(Duration.ofDays(1)).split("\\.", -1);
    String token =
        Pattern.compile("[HPS]")
            .matcher(shape)
            .replaceAll(part -> parts["HPS".indexOf(part.group())]);

    assertRejected(verifier, token, "UNAUTHENTICATED");
  }

  @Test
  void claims_in_plain_base64_are_read() throws Exception {
    String claims =
        "{'iss': '%s', 'aud': 'shop', 'sub': '???>>>', 'exp': 4102444800}".formatted(ISSUER);
    String payload = Base64.getEncoder().encodeToString(claims.replace('\'', '"').getBytes(UTF_8));
    var header = new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(first.getKeyID()).build();
    String input = header.toBase64URL() + "." + payload;
    String token = input + "." + new ECDSASigner(first).sign(header, input.getBytes(UTF_8));

    assertThat(payload).contains("+", "/");
    assertThat(verifier.verify(token).join().name()).isEqualTo("token:???>>>");
  }

  @Test
  void a_remembered_token_that_has_expired_is_rejected() throws Exception {
    assertRejected(verifier, remembered(Duration.ofHours(-1)), "Expired");
  }

  @Test
  void a_reloaded_audience_applies_to_a_remembered_token() throws Exception {
    assertRejected(verifierFor("bank"), remembered(Duration.ofDays(1)), "aud");
  }

  @Test
  void the_claims_of_a_remembered_token_need_its_signature() throws Exception {
    String token = remembered(Duration.ofDays(1));
    String other = token(first, Duration.ofDays(2));
    String forged =
        token.substring(0, token.lastIndexOf('.')) + other.substring(other.lastIndexOf('.'));

    assertRejected(verifier, forged, "invalid signature");
    assertThat(isRemembered(forged)).isFalse();
  }

  @Test
  void a_withdrawn_key_takes_its_tokens_with_it() throws Exception {
    String token = remembered(Duration.ofDays(1));

    published = List.of(second);
    now.addAndGet(IssuerKeys.REFRESH.toNanos());

    assertRejected(verifier, token, "signing key is unknown");
    assertRejected(verifier, token, "signing key is unknown");
  }

  @Test
  void unchanged_added_and_unreachable_keys_keep_the_tokens_until_they_expire() throws Exception {
    String token = remembered(Duration.ofDays(1));

    for (List<JWK> next : List.<List<JWK>>of(List.of(first), List.of(second, first), List.of())) {
      refetch(next);
      assertThat(isRemembered(token)).as("%d keys", next.size()).isTrue();
    }

    now.addAndGet(IssuerKeys.EXPIRY.toNanos());
    assertRejected(verifier, token, "UNAVAILABLE");
  }

  @Test
  void the_least_recently_used_token_is_forgotten_first() {
    SignedTokens signed = new SignedTokens();
    for (int i = 0; i < SignedTokens.SIZE_MAX; i++) {
      signed.add(SignedTokens.Digest.of("token " + i));
    }
    assertThat(signed.contains(SignedTokens.Digest.of("token 0"))).isTrue();

    signed.add(SignedTokens.Digest.of("one more"));

    assertThat(signed.contains(SignedTokens.Digest.of("token 0"))).isTrue();
    assertThat(signed.contains(SignedTokens.Digest.of("token 1"))).isFalse();
  }
}
