package io.quorate.gateway.internal.guard;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Any;
import com.google.protobuf.util.Durations;
import com.google.rpc.Code;
import com.google.rpc.RetryInfo;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.status.PercentText;
import io.quorate.resilience.Importance;
import io.quorate.resilience.RateLimitDecision;
import io.quorate.resilience.RateLimiter;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates and rate-limits the calls to one service, and passes the caller's name on to it.
 */
public final class AccessControl {
  private static final Metadata.Key<String> API_KEY = key("x-api-key");
  private static final Metadata.Key<String> AUTHORIZATION = key("authorization");
  private static final String BEARER = "Bearer ";

  /** Only the gateway can set these headers: their prefix is stripped from incoming requests. */
  private static final Metadata.Key<String> CALLER = key("quorate-caller");

  private static final Metadata.Key<String> IMPORTANCE = key("quorate-importance");

  private final GuardRules rules;
  private final @Nullable TokenVerifier tokens;
  private final @Nullable RateLimiter limiter;

  /** Created by {@link Guards}. */
  AccessControl(GuardRules rules, @Nullable TokenVerifier tokens) {
    this.rules = rules;
    this.tokens = tokens;
    this.limiter =
        rules
            .limit()
            .map(limit -> RateLimiter.of(limit.calls(), limit.period(), limit.calls()))
            .orElse(null);
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  /** Returns the error for a caller that could not be authenticated. */
  static StatusRuntimeException unknown(String why) {
    Metadata trailers = new Metadata();
    trailers.put(key("www-authenticate"), "Bearer");
    return Status.UNAUTHENTICATED.withDescription(why).asRuntimeException(trailers);
  }

  /** Returns the priority that is passed to the service and to its policy. */
  public Optional<Importance> importance() {
    return rules.importance();
  }

  /**
   * Admits a call, or fails with a {@link StatusRuntimeException}.
   *
   * @param headers the upstream request's headers, to which the caller's name is added
   */
  public CompletableFuture<Void> check(Exchange exchange, Metadata headers) {
    rules
        .importance()
        .ifPresent(value -> headers.put(IMPORTANCE, value.name().toLowerCase(Locale.ROOT)));
    return caller(exchange, headers).thenAccept(caller -> admit(exchange, caller, headers));
  }

  private CompletableFuture<String> caller(Exchange exchange, Metadata headers) {
    String key = rules.callers().keys().isEmpty() ? null : headers.get(API_KEY);
    if (key != null) {
      headers.discardAll(API_KEY); // The key is a secret between caller and gateway.
    }
    if (rules.isPublic() || !rules.callers().areKnown()) {
      return CompletableFuture.completedFuture(
          exchange.certificate().map(each -> "certificate:" + CertificateName.of(each)).orElse(""));
    }
    String authorization = headers.get(AUTHORIZATION);
    if (tokens != null && authorization != null) {
      // The service must see only the token that is verified here.
      headers.discardAll(AUTHORIZATION);
      headers.put(AUTHORIZATION, authorization);
      return byToken(tokens, authorization);
    }
    if (key == null) {
      return CompletableFuture.failedFuture(
          unknown("caller: not known (expected: " + expected() + ")"));
    }
    String name = rules.callers().keys().get(sha256(key));
    return name == null
        ? CompletableFuture.failedFuture(unknown(API_KEY.name() + ": not known"))
        : CompletableFuture.completedFuture("key:" + name);
  }

  private CompletableFuture<String> byToken(TokenVerifier verifier, String authorization) {
    if (!authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
      return CompletableFuture.failedFuture(
          unknown("authorization: no token (expected: " + BEARER + "TOKEN)"));
    }
    String token = authorization.substring(BEARER.length()).strip();
    return CompletableFuture.supplyAsync(
        () -> "token:" + verifier.subject(token),
        task -> Thread.ofVirtual().name("quorate-gateway-token").start(task));
  }

  private String expected() {
    String token = AUTHORIZATION.name() + ": " + BEARER + "TOKEN";
    if (tokens == null) {
      return API_KEY.name();
    }
    return rules.callers().keys().isEmpty() ? token : token + ", or " + API_KEY.name();
  }

  private static String sha256(String text) {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256: missing (expected: in every JDK)", e);
    }
  }

  private void admit(Exchange exchange, String caller, Metadata headers) {
    if (!caller.isEmpty()) {
      headers.put(CALLER, PercentText.encode(caller));
    }
    if (limiter == null) {
      return;
    }
    RateLimitDecision decision =
        limiter.decide(caller.isEmpty() ? address(exchange.client()) : caller, 1);
    if (!decision.isAllowed()) {
      Rate limit = rules.limit().orElseThrow();
      throw StatusProto.toStatusRuntimeException(
          com.google.rpc.Status.newBuilder()
              .setCode(Code.RESOURCE_EXHAUSTED_VALUE)
              .setMessage(
                  "more than %d calls in %d s".formatted(limit.calls(), limit.period().toSeconds()))
              .addDetails(
                  Any.pack(
                      RetryInfo.newBuilder()
                          .setRetryDelay(Durations.fromNanos(decision.retryAfter().toNanos()))
                          .build()))
              .build());
    }
  }

  /** An IPv6 client controls a whole /64 network, so that prefix identifies it. */
  private static String address(InetSocketAddress client) {
    InetAddress address = client.getAddress();
    byte[] bytes = address.getAddress();
    return HexFormat.of()
        .formatHex(address instanceof Inet6Address ? Arrays.copyOf(bytes, 8) : bytes);
  }
}
