package io.quorate.gateway.internal.proxy;

import io.netty.handler.codec.http.HttpHeaderValidationUtil;
import io.netty.util.AsciiString;
import io.quorate.gateway.internal.call.Canary;
import io.quorate.gateway.internal.guard.GuardRules;
import io.quorate.gateway.internal.http.ClientTls;
import io.quorate.gateway.internal.http.HeaderEdits;
import io.quorate.resilience.PolicyConfig;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A route to a plain HTTP upstream, as configured.
 *
 * <p>If the route replaces its prefix, an absolute {@code Location} is rewritten too, with the
 * client's scheme and host, if it names the endpoint or the {@code Host} that was sent, with that
 * header's port or the endpoint's. Other hosts and relative references stay unchanged.
 *
 * @param hosts in lower case: names, patterns such as {@code *.shop.example}, or {@link #ANY}
 * @param replacement the prefix that the upstream gets instead of the path
 * @param tls reads the TLS files; throws {@link IllegalArgumentException} if one is unusable
 * @param rules the most specific first; the last one covers the whole route
 * @param place the position in the file, as the prefix of an error message
 */
public record HttpRoute(
    String name,
    List<String> hosts,
    RequestPath path,
    boolean stripsPrefix,
    Optional<RequestPath> replacement,
    HttpTarget target,
    Supplier<ClientTls> tls,
    HeaderEdits<AsciiString> requestHeaders,
    HeaderEdits<AsciiString> responseHeaders,
    Optional<Canary.Split<HttpTarget>> split,
    List<Rule> rules,
    String place) {
  /** Stands for every host, or for every method. */
  public static final String ANY = "";

  /**
   * Parses the name of a header that a route may change.
   *
   * @throws IllegalArgumentException if it is invalid, or the gateway controls the header
   */
  public static AsciiString headerName(String text) {
    AsciiString name = AsciiString.of(text).toLowerCase();
    if (HttpHeaderValidationUtil.validateToken(text) >= 0 || RequestHead.isControlled(name)) {
      throw new IllegalArgumentException(
          "\"%s\" (expected: the name of a header that the gateway does not control)"
              .formatted(text));
    }
    return name;
  }

  /**
   * The settings for a path prefix and a method, including those that it inherits.
   *
   * @param method in upper case, or {@link #ANY}
   * @param timeout until the head of the response
   * @param idleTimeout the longest silence within a body
   */
  public record Rule(
      RequestPath path,
      String method,
      GuardRules guard,
      Optional<PolicyConfig> policy,
      Optional<Duration> timeout,
      Optional<Duration> idleTimeout,
      boolean isHidden) {
    private String line() {
      return "  rule %s%s/**: %s"
          .formatted(
              method.equals(ANY) ? "" : method + " ",
              path.literal(),
              isHidden ? "hidden" : guard.describe(timeout, policy.isPresent()));
    }
  }

  /** Returns the path and query for the upstream. */
  String upstreamTarget(String sent, int pathLength) {
    return stripsPrefix || replacement.isPresent()
        ? path.replaceIn(sent, pathLength, replacement.map(RequestPath::literal).orElse(""))
        : sent;
  }

  /** Returns the access rules of the route and of all its rules. */
  public Stream<GuardRules> guards() {
    return rules.stream().map(Rule::guard);
  }

  /** Returns a human-readable line for each host and each rule. */
  public List<String> lines() {
    String canary = split.map(each -> ", canary " + each.target().text()).orElse("");
    Stream<String> own =
        hosts.stream()
            .map(host ->
                "HTTP   %s%s/** → %s (%s%s)"
                    .formatted(host, path.literal(), name, target.text(), canary));
    return Stream.concat(own, rules.reversed().stream().skip(1).map(Rule::line)).toList();
  }
}
