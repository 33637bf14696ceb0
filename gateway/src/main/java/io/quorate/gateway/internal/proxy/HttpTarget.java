package io.quorate.gateway.internal.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The servers of an HTTP route: fixed addresses and DNS names, or a service in the registry.
 *
 * @param text as in the configuration, for logs and metrics
 * @param addresses unresolved; empty for the registry
 * @param service the name in the registry, or empty
 * @param metadata the entries that the service's instances must have
 */
public record HttpTarget(
    String text,
    boolean isEncrypted,
    List<InetSocketAddress> addresses,
    String service,
    Map<String, String> metadata) {
  private static final Pattern ADDRESS =
      Pattern.compile(
          "(http://|https://|dns:///)([\\w.-]+|\\[[\\p{XDigit}:.]+])(?::(\\d{1,5}))?/?");
  private static final Pattern REGISTRY =
      Pattern.compile("registry:///([\\w.-]{1,200})(?:\\?([^=&]+=[^&]*(?:&[^=&]+=[^&]*)*))?");

  /**
   * Parses one target.
   *
   * @param hasTls whether the route has TLS settings
   * @throws IllegalArgumentException if it is malformed
   */
  public static HttpTarget parse(String text, boolean hasTls) {
    Matcher registry = REGISTRY.matcher(text);
    if (registry.matches()) {
      Map<String, String> metadata = new HashMap<>();
      for (String entry :
          registry.group(2) == null ? new String[0] : registry.group(2).split("&", -1)) {
        String[] parts = entry.split("=", 2);
        metadata.put(URLDecoder.decode(parts[0], UTF_8), URLDecoder.decode(parts[1], UTF_8));
      }
      return new HttpTarget(text, hasTls, List.of(), registry.group(1), Map.copyOf(metadata));
    }
    Matcher address = ADDRESS.matcher(text);
    if (!address.matches()) {
      throw invalid(
          text,
          "http://HOST:PORT, https://HOST:PORT, dns:///HOST:PORT or registry:///SERVICE, without a"
              + " path");
    }
    if (hasTls && text.startsWith("http:")) {
      throw invalid(text, "https, because the route has tls");
    }
    boolean isEncrypted = hasTls || text.startsWith("https:");
    int port =
        address.group(3) != null ? Integer.parseInt(address.group(3)) : isEncrypted ? 443 : 80;
    if (port < 1 || port > 65_535) {
      throw invalid(text, "a port from 1 to 65535");
    }
    String host = address.group(2).replaceAll("[\\[\\]]", "");
    return new HttpTarget(
        text, isEncrypted, List.of(InetSocketAddress.createUnresolved(host, port)), "", Map.of());
  }

  /**
   * Returns a target with the addresses of both.
   *
   * @throws IllegalArgumentException if they cannot be combined
   */
  public HttpTarget and(HttpTarget other) {
    if (usesRegistry() || other.usesRegistry() || isEncrypted != other.isEncrypted) {
      throw invalid(other.text, "addresses that all use TLS or all do not, or one registry target");
    }
    List<InetSocketAddress> all =
        Stream.concat(addresses.stream(), other.addresses.stream()).toList();
    return new HttpTarget(text + "," + other.text, isEncrypted, all, "", Map.of());
  }

  /** Returns whether the servers are looked up in the registry. */
  public boolean usesRegistry() {
    return !service.isEmpty();
  }

  private static IllegalArgumentException invalid(String text, String expected) {
    return new IllegalArgumentException("\"%s\" (expected: %s)".formatted(text, expected));
  }
}
