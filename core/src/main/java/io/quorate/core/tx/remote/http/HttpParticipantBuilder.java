package io.quorate.core.tx.remote.http;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Passwords;
import io.quorate.core.internal.Require;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.remote.TraceHeaders;
import io.quorate.core.tx.remote.TxHeaders;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A builder for {@link HttpParticipant}. Each option is validated when it is set. */
public final class HttpParticipantBuilder {
  private final String base;
  private final boolean secure;
  private final Map<Phase, URI> targets = new EnumMap<>(Phase.class);
  private final Map<String, Supplier<String>> headers =
      new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  private Duration connectTimeout = Duration.ofSeconds(2);
  private Duration timeout = Duration.ofSeconds(10);
  private int responseBytesMax = 1 << 20;
  private @Nullable String contentType;
  private TraceHeaders trace = TraceHeaders.current();
  private @Nullable HttpClient client;
  private Set<Integer> refusals = Set.of();
  private boolean hasBareKeys;

  HttpParticipantBuilder(URI base) {
    String scheme = String.valueOf(base.getScheme());
    secure = scheme.equalsIgnoreCase("https");
    if (!secure && !scheme.equalsIgnoreCase("http")) {
      throw new IllegalArgumentException(
          "base: " + Passwords.maskUrl(base) + " (expected: http:// or https://)");
    }
    if (base.getHost() == null || base.getRawQuery() != null || base.getRawFragment() != null) {
      throw new IllegalArgumentException(
          "base: " + Passwords.maskUrl(base) + " (expected: a host, and no query or fragment)");
    }
    String text = base.toString();
    this.base = text.endsWith("/") ? text.substring(0, text.length() - 1) : text;
    path(Phase.TRY, "/try").path(Phase.CONFIRM, "/confirm").path(Phase.CANCEL, "/cancel");
  }

  /**
   * Sets the path of a phase, relative to the base URI. The defaults are {@code /try}, {@code
   * /confirm} and {@code /cancel}.
   *
   * @param path a path that starts with a slash, or an empty string for the base URI itself; may
   *     include a query
   */
  public HttpParticipantBuilder path(Phase phase, String path) {
    requireNonNull(phase, "phase");
    if (!path.isEmpty() && !path.startsWith("/")) {
      throw new IllegalArgumentException(
          "path: \"" + path + "\" (expected: empty, or starting with a slash)");
    }
    targets.put(phase, URI.create(base + path));
    return this;
  }

  /**
   * Sets the connect timeout, which must be positive. Default: 2 s. The timeout of the whole call
   * also applies.
   */
  public HttpParticipantBuilder connectTimeout(Duration connectTimeout) {
    this.connectTimeout = Require.positive("connectTimeout", connectTimeout);
    return this;
  }

  /**
   * Sets the timeout for calls that do not specify one. It must be positive. Default: 10 s. A TCC
   * participant also has the timeout of its {@code Terms}, and the shorter of the two applies.
   */
  public HttpParticipantBuilder timeout(Duration timeout) {
    this.timeout = Require.positive("timeout", timeout);
    return this;
  }

  /**
   * Sets the maximum response size, from 1 to {@link Codec#BYTES_MAX} bytes. Default: 1 MiB.
   * Responses are buffered in memory, and a larger one yields an unknown verdict.
   */
  public HttpParticipantBuilder responseBytesMax(int responseBytesMax) {
    Require.within("responseBytesMax", responseBytesMax, 1, Codec.BYTES_MAX);
    this.responseBytesMax = responseBytesMax;
    return this;
  }

  /**
   * Sets the {@code Content-Type} of requests. By default, each call is sent as {@code
   * application/octet-stream}, and after status 415 once more as {@code application/json}, unless
   * that response has a receipt, or {@link #refusedBy} or an external step declares 415.
   */
  public HttpParticipantBuilder contentType(String contentType) {
    HttpRequest.newBuilder().header("Content-Type", contentType);
    this.contentType = contentType;
    return this;
  }

  /**
   * Adds a header to every call, for example for authentication.
   *
   * @param name the header name; must not be one that the participant protocol sets
   * @param value supplies the value for each call; if it throws, the request is not sent and the
   *     verdict is unknown
   */
  public HttpParticipantBuilder header(String name, Supplier<String> value) {
    requireNonNull(value, "value");
    // Throws for header names that the JDK's client restricts.
    HttpRequest.newBuilder().header(name, "x");
    if (TxHeaders.NAMES.stream().anyMatch(name::equalsIgnoreCase)
        || name.equalsIgnoreCase("Content-Type")) {
      throw new IllegalArgumentException("name: " + name + " (expected: a non-reserved header)");
    }
    headers.put(name, value);
    return this;
  }

  /**
   * Sets the HTTP statuses with which this service refuses a call, guaranteeing that nothing has
   * taken effect under its idempotency key. If 409 is included, it counts as a refusal even in
   * response to a retry.
   *
   * @param statuses 400 to 499, except 408, 425 and 429, which request a retry
   */
  public HttpParticipantBuilder refusedBy(int... statuses) {
    for (int status : statuses) {
      if (status / 100 != 4 || status == 408 || status == 425 || status == 429) {
        throw new IllegalArgumentException(
            "status: " + status + " (expected: 400..499 except 408, 425 and 429)");
      }
    }
    refusals = Set.copyOf(Arrays.stream(statuses).boxed().toList());
    return this;
  }

  /**
   * Sends {@code Idempotency-Key} without quotes, for a service that has stored its keys in that
   * form.
   */
  public HttpParticipantBuilder bareKeys() {
    hasBareKeys = true;
    return this;
  }

  /** Sets the source of trace headers. Default: {@link TraceHeaders#current()}. */
  public HttpParticipantBuilder trace(TraceHeaders trace) {
    this.trace = requireNonNull(trace, "trace");
    return this;
  }

  /**
   * Sets a shared HTTP client to use instead of a dedicated one. That client's connect timeout, TLS
   * settings and HTTP version then apply.
   *
   * @param client a client that does not follow redirects, because a redirected call would reach
   *     another server as a GET
   */
  public HttpParticipantBuilder client(HttpClient client) {
    if (client.followRedirects() != HttpClient.Redirect.NEVER) {
      throw new IllegalArgumentException(
          "client: follows redirects " + client.followRedirects() + " (expected: NEVER)");
    }
    this.client = client;
    return this;
  }

  /** Builds the participant. No connection is opened yet. */
  public HttpParticipant build() {
    var config =
        new HttpParticipantConfig(
            targets, timeout, responseBytesMax, contentType, headers, trace, refusals, hasBareKeys);
    return new HttpParticipant(
        config, client != null ? new ClientSupply(client) : new ClientSupply(ownClient()));
  }

  private HttpClient.Builder ownClient() {
    return HttpClient.newBuilder()
        .connectTimeout(connectTimeout)
        .followRedirects(HttpClient.Redirect.NEVER)
        // Without TLS, HTTP/2 needs an upgrade request, whose body some servers drop.
        .version(secure ? HttpClient.Version.HTTP_2 : HttpClient.Version.HTTP_1_1);
  }
}
