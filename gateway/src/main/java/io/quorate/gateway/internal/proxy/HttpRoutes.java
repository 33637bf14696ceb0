package io.quorate.gateway.internal.proxy;

import com.google.rpc.Code;
import io.netty.handler.codec.http.HttpHeaderValidationUtil;
import io.netty.util.AsciiString;
import io.netty.util.NetUtil;
import io.quorate.gateway.internal.call.JsonError;
import io.quorate.gateway.internal.guard.AccessControl;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.Http1Headers;
import io.quorate.gateway.internal.status.PercentText;
import io.quorate.resilience.Policy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects the HTTP route for a request: by the most specific host, then by the longest path prefix.
 * Immutable; a reload creates a new table.
 *
 * <p>The routes of the exact host come first, then those of the longest wildcard, and then those
 * without a host. While the descriptors of a gRPC service are not known yet, a route that covers
 * its paths gets their requests.
 *
 * <p>{@code X-HTTP-Method-Override}, {@code X-HTTP-Method} or {@code X-Method-Override} with a
 * method that has other rules gets 400, and so does a malformed host. CONNECT, TRACE and methods
 * with lower-case letters get 501.
 */
public final class HttpRoutes {
  /** A table without routes. */
  public static final HttpRoutes NONE = new HttpRoutes(List.of());

  private static final int HOST_LENGTH_MAX = 260;

  /** Headers with which some frameworks let a client replace the method. */
  private static final Set<AsciiString> METHOD_OVERRIDES =
      Http1Headers.names("x-http-method-override", "x-http-method", "x-method-override");

  /** A rule of a route, with the parts that serve it. */
  record Binding(
      HttpRoute route,
      HttpRoute.Rule rule,
      AccessControl guard,
      Backend stable,
      @Nullable Backend canary) {}

  /** An upstream, and the policy for the requests of a rule to it. */
  record Backend(Upstream upstream, @Nullable Policy policy) {}

  private final List<Binding> bindings;

  /** For each host pattern, ordered by the length of the route's prefix and then as its rules. */
  private final Map<String, List<Binding>> byHost = new HashMap<>();

  private final boolean hasWildcards;
  private final boolean hasMethodRules;

  HttpRoutes(List<Binding> bindings) {
    this.bindings = List.copyOf(bindings);
    List<Binding> sorted = new ArrayList<>(bindings);
    sorted.sort(Comparator.comparingInt(each -> -each.route.path().lenient().length()));
    for (Binding each : sorted) {
      each.route
          .hosts()
          .forEach(host -> byHost.computeIfAbsent(host, none -> new ArrayList<>()).add(each));
    }
    hasWildcards = byHost.keySet().stream().anyMatch(host -> host.startsWith("*"));
    hasMethodRules = bindings.stream().anyMatch(each -> !each.rule.method().equals(HttpRoute.ANY));
  }

  Stream<Backend> backends() {
    return bindings.stream()
        .flatMap(each -> Stream.concat(Stream.of(each.stable), Stream.ofNullable(each.canary)));
  }

  /** Returns the policies of all rules. */
  Set<Policy> policies() {
    return backends().flatMap(each -> Stream.ofNullable(each.policy)).collect(Collectors.toSet());
  }

  /** Returns a human-readable description of the routes. */
  public List<String> lines() {
    return bindings.stream()
        .map(Binding::route)
        .distinct()
        .flatMap(route -> route.lines().stream())
        .toList();
  }

  /** Proxies or rejects a request; returns null if no route takes it or its rule is hidden. */
  public Exchange.@Nullable Listener handle(Exchange exchange) {
    String target = String.valueOf(exchange.request().path());
    if (bindings.isEmpty() || !target.startsWith("/")) {
      return null;
    }
    String method = exchange.method();
    int question = target.indexOf('?');
    int pathLength = question < 0 ? target.length() : question;
    Binding binding;
    try {
      binding = select(exchange, method, target.substring(0, pathLength));
    } catch (IllegalArgumentException e) {
      JsonError.send(exchange, 400, Code.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
      return Exchange.Listener.ANSWERED;
    }
    if (binding == null || binding.rule.isHidden()) {
      return null;
    }
    exchange.routed(binding.route.name());
    // TRACE would echo the headers that the gateway adds, and "post" could avoid a rule for POST.
    if (method.equals("CONNECT") || method.equals("TRACE") || !isMethod(method)) {
      JsonError.send(
          exchange,
          501,
          Code.UNIMPLEMENTED,
          "method: %s (expected: upper case, and neither CONNECT nor TRACE)"
              .formatted(PercentText.ofBytes(method)));
      return Exchange.Listener.ANSWERED;
    }
    return ProxyCall.start(exchange, binding, binding.route.upstreamTarget(target, pathLength));
  }

  /** Returns whether the text is a token in upper case. */
  public static boolean isMethod(String text) {
    return !text.isEmpty()
        && HttpHeaderValidationUtil.validateToken(text) < 0
        && text.equals(text.toUpperCase(Locale.ROOT));
  }

  @SuppressWarnings("ReferenceEquality") // Each binding exists once.
  private @Nullable Binding select(Exchange exchange, String method, String sent) {
    String host = hostName(exchange.host());
    RequestPath path;
    try {
      path = RequestPath.parse(sent);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("path: " + e.getMessage(), e);
    }
    Binding binding = find(host, method, path, false);
    if (binding == null) {
      return null;
    }
    if (find(host, method, path, true) != binding) {
      throw new IllegalArgumentException(
          "path: \"%s\" is ambiguous; send it in normalized form".formatted(path.literal()));
    }
    for (AsciiString name : hasMethodRules ? METHOD_OVERRIDES : Set.<AsciiString>of()) {
      for (CharSequence value : exchange.request().getAll(name)) {
        String other = value.toString().strip().toUpperCase(Locale.ROOT);
        if (!isMethod(other)
            || find(host, other, path, false) != binding
            || find(host, other, path, true) != binding) {
          throw new IllegalArgumentException(
              name
                  + ": cannot override the method with one that is invalid or has other access"
                  + " rules; send the request with that method");
        }
      }
    }
    return binding;
  }

  private @Nullable Binding find(String host, String method, RequestPath path, boolean isLenient) {
    Binding found = first(host, method, path, isLenient);
    int dot = hasWildcards ? host.indexOf('.') : -1;
    for (; found == null && dot > 0; dot = host.indexOf('.', dot + 1)) {
      found = first("*" + host.substring(dot), method, path, isLenient);
    }
    return found == null ? first(HttpRoute.ANY, method, path, isLenient) : found;
  }

  private @Nullable Binding first(
      String pattern, String method, RequestPath path, boolean isLenient) {
    for (Binding each : byHost.getOrDefault(pattern, List.of())) {
      HttpRoute.Rule rule = each.rule;
      if (rule.path().covers(path, isLenient)
          && (rule.method().equals(HttpRoute.ANY) || rule.method().equals(method))) {
        return each;
      }
    }
    return null;
  }

  /** Returns the host of an authority in lower case, without the port and a trailing dot. */
  private static String hostName(@Nullable CharSequence authority) {
    String text = authority == null ? "" : authority.toString().toLowerCase(Locale.ROOT);
    boolean isIpv6 = text.startsWith("[");
    int colon = text.indexOf(':', isIpv6 ? text.indexOf(']') : 0);
    String name = colon < 0 ? text : text.substring(0, colon);
    boolean isValid =
        text.length() <= HOST_LENGTH_MAX
            && (isIpv6
                ? NetUtil.isValidIpV6Address(name) && !name.contains("%")
                : !name.contains("..") && !name.startsWith("."));
    for (int i = isIpv6 ? name.length() : 0; i < text.length(); i++) {
      char c = text.charAt(i);
      isValid &=
          (c >= '0' && c <= '9')
              || i == colon
              || (i < name.length()
                  && ((c >= 'a' && c <= 'z') || c == '.' || c == '-' || c == '_'));
    }
    if (!isValid) {
      throw new IllegalArgumentException(
          "host: \"%s\" (expected: a name or an address, and a port)"
              .formatted(PercentText.ofBytes(text)));
    }
    return name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
  }
}
