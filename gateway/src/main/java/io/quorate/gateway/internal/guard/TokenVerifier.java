package io.quorate.gateway.internal.guard;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.JWKSetCacheRefreshEvaluator;
import com.nimbusds.jose.jwk.source.JWKSetSource;
import com.nimbusds.jose.jwk.source.JWKSetUnavailableException;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.jwk.source.RateLimitReachedException;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.grpc.Status;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URI;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the tokens of an issuer (RFC 7519). Its keys are asked for when a token names one that is
 * not known, and every five minutes; if they cannot be had, those from before hold for hours.
 */
final class TokenVerifier {
  private static final Logger LOG = LoggerFactory.getLogger(TokenVerifier.class);
  private static final int TIMEOUT_MILLIS = 2_000;
  private static final int KEYS_BYTES_MAX = 1 << 20;

  /** Algorithms with a public key: a secret that both sides know would be in this process. */
  private static final Set<JWSAlgorithm> ALGORITHMS = new HashSet<>();

  static {
    ALGORITHMS.addAll(JWSAlgorithm.Family.RSA);
    ALGORITHMS.addAll(JWSAlgorithm.Family.EC);
    ALGORITHMS.remove(JWSAlgorithm.ES256K); // Not in the JDK any more.
  }

  private final TokenIssuer issuer;
  private final AtomicBoolean areKeysAway = new AtomicBoolean();
  private final DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();

  /**
   * A verifier.
   *
   * @throws IllegalArgumentException if the keys are in a file that cannot be used
   */
  TokenVerifier(TokenIssuer issuer) {
    this.issuer = issuer;
    processor.setJWSTypeVerifier(
        new DefaultJOSEObjectTypeVerifier<>(
            JOSEObjectType.JWT, new JOSEObjectType("at+jwt"), null));
    processor.setJWSKeySelector(new JWSVerificationKeySelector<>(ALGORITHMS, keys(issuer.keys())));
    processor.setJWTClaimsSetVerifier(
        new DefaultJWTClaimsVerifier<>(
            issuer.audience(),
            new JWTClaimsSet.Builder().issuer(issuer.name()).build(),
            Set.of("exp", "sub")));
  }

  private static JWKSource<SecurityContext> keys(String place) {
    JWKSourceBuilder<SecurityContext> source;
    if (place.startsWith("https:") || place.startsWith("http:")) {
      try {
        source =
            JWKSourceBuilder.create(
                URI.create(place).toURL(),
                new DefaultResourceRetriever(TIMEOUT_MILLIS, TIMEOUT_MILLIS, KEYS_BYTES_MAX));
      } catch (MalformedURLException e) {
        throw new IllegalArgumentException(place + ": " + e.getMessage(), e);
      }
    } else {
      KeyFile file = new KeyFile(Path.of(place));
      file.read();
      source = JWKSourceBuilder.create(file);
    }
    return source.refreshAheadCache(false).retrying(true).outageTolerant(true).build();
  }

  /** Keys that somebody has put into a file. */
  private record KeyFile(Path path) implements JWKSetSource<SecurityContext> {
    JWKSet read() {
      try {
        return JWKSet.load(path.toFile());
      } catch (IOException | ParseException e) {
        throw new IllegalArgumentException(path + ": no JSON Web Key Set: " + e.getMessage(), e);
      }
    }

    @Override
    public JWKSet getJWKSet(
        JWKSetCacheRefreshEvaluator evaluator, long time, @Nullable SecurityContext context)
        throws JWKSetUnavailableException {
      try {
        return read();
      } catch (IllegalArgumentException e) {
        throw new JWKSetUnavailableException(e.getMessage(), e);
      }
    }

    @Override
    public void close() {}
  }

  /**
   * Who a token was issued to. May wait for the issuer's keys.
   *
   * @throws io.grpc.StatusRuntimeException if it does not count
   */
  String subject(String token) {
    try {
      String subject = processor.process(token, null).getSubject();
      areKeysAway.set(false);
      return subject;
    } catch (ParseException | BadJOSEException e) {
      throw AccessControl.unknown("token: " + e.getMessage());
    } catch (RateLimitReachedException e) {
      // The issuer has just been asked, and did not know the key.
      throw AccessControl.unknown("token: its key is not known");
    } catch (JOSEException e) {
      if (!areKeysAway.getAndSet(true)) {
        LOG.error("gateway.keys.failed issuer={}", issuer.name(), e);
      }
      throw Status.UNAVAILABLE
          .withDescription("the keys of " + issuer.name() + " cannot be read")
          .asRuntimeException();
    }
  }
}
