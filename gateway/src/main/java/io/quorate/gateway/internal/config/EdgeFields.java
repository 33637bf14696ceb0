package io.quorate.gateway.internal.config;

import static java.util.Objects.requireNonNull;

import io.quorate.gateway.internal.docs.DocsPages;
import io.quorate.gateway.internal.edge.Cors;
import io.quorate.gateway.internal.edge.Edge;
import io.quorate.gateway.internal.edge.Proxies;
import io.quorate.gateway.internal.guard.Callers;
import io.quorate.gateway.internal.guard.GuardRules;
import io.quorate.gateway.internal.http.HttpLimits;
import io.quorate.gateway.internal.http.TlsFiles;
import io.quorate.gateway.internal.http.TlsIdentity;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses the client-facing part of the configuration. */
final class EdgeFields {
  static final List<String> NAMES =
      List.of("listen", "status", "tls", "limits", "cors", "docs", "proxies", "gzip", "request_id");

  private static final int PORT = 8080;
  private static final Pattern SIZE = Pattern.compile("(\\d{1,4})(KiB|MiB)");
  private static final Pattern TIME = Pattern.compile("(\\d{1,4})(s|min|h)");
  private static final Map<String, Integer> SECONDS = Map.of("s", 1, "min", 60, "h", 3_600);

  private EdgeFields() {}

  static Edge read(Map<String, YamlValue> fields) {
    YamlValue listen = fields.get("listen");
    return new Edge(
        listen == null
            ? new InetSocketAddress(InetAddress.getLoopbackAddress(), PORT)
            : listen.parse(EdgeFields::address),
        Optional.ofNullable(fields.get("status")).map(each -> each.parse(EdgeFields::address)),
        Optional.ofNullable(fields.get("tls")).map(EdgeFields::tls),
        Optional.ofNullable(fields.get("limits"))
            .map(EdgeFields::limits)
            .orElseGet(HttpLimits::defaults),
        Optional.ofNullable(fields.get("cors")).map(EdgeFields::cors).orElse(Cors.Config.OFF),
        Optional.ofNullable(fields.get("docs")).flatMap(each -> docs(each, fields.get("callers"))),
        Optional.ofNullable(fields.get("proxies")).map(EdgeFields::proxies),
        FeatureFields.read(fields));
  }

  private static Cors.Config cors(YamlValue value) {
    Map<String, YamlValue> fields =
        value.isMapping() ? value.fields("origins", "credentials") : Map.of("origins", value);
    Set<String> origins =
        value.required(fields, "origins").items().stream()
            .map(each -> each.parse(Cors::origin))
            .collect(Collectors.toSet());
    YamlValue credentials = fields.get("credentials");
    boolean allowsCredentials = credentials != null && GuardFields.yesOrNo(credentials);
    if (allowsCredentials && origins.contains(Cors.ANY)) {
      throw value.problem("credentials with the origin *", "named origins or patterns");
    }
    return new Cors.Config(
        origins,
        allowsCredentials
            ? Cors.Credentials.ALLOWED
            : value.isMapping() ? Cors.Credentials.DENIED : Cors.Credentials.OF_UPSTREAM);
  }

  private static Optional<DocsPages.Config> docs(YamlValue value, @Nullable YamlValue callers) {
    if (!value.isMapping()) {
      return Set.of("none", "false").contains(value.text())
          ? Optional.empty()
          : Optional.of(value.parse(DocsPages.Config::open));
    }
    Map<String, YamlValue> fields = value.fields("path", "public", "scopes");
    YamlValue path = fields.get("path");
    GuardRules open =
        GuardRules.open("docs", callers == null ? Callers.UNKNOWN : GuardFields.callers(callers));
    GuardRules rules = GuardFields.within(open, open.name(), fields);
    if (!rules.isPublic() && callers == null) {
      throw value.problem("public: false without callers", "callers: tokens or keys");
    }
    return Optional.of(
        new DocsPages.Config(path == null ? "/docs" : path.parse(DocsPages::path), rules));
  }

  /** Parses {@code ADDRESS:PORT}, or a port on all interfaces. */
  private static InetSocketAddress address(String text) {
    int colon = text.lastIndexOf(':');
    String host = colon < 0 ? "" : text.substring(0, colon).replaceAll("^\\[|]$", "");
    String port = text.substring(colon + 1);
    if (!port.matches("\\d{1,5}") || Integer.parseInt(port) > 65_535) {
      throw new IllegalArgumentException(
          "\"%s\" (expected: a port up to 65535, or ADDRESS:PORT)".formatted(text));
    }
    return host.isEmpty()
        ? new InetSocketAddress(Integer.parseInt(port))
        : new InetSocketAddress(host, Integer.parseInt(port));
  }

  private static TlsFiles tls(YamlValue value) {
    Map<String, YamlValue> fields = value.fields("certificates", "key", "clients");
    YamlValue certificates = value.required(fields, "certificates");
    YamlValue key = value.required(fields, "key");
    Optional<YamlValue> clients = Optional.ofNullable(fields.get("clients"));
    // Loaded here as well, so that an invalid file is reported with its line.
    Stream.concat(Stream.of(certificates), clients.stream())
        .forEach(each -> each.parse(text -> TlsIdentity.certificates(each.path())));
    var unused = key.parse(text -> TlsIdentity.read(certificates.path(), key.path()));
    return new TlsFiles(certificates.path(), key.path(), clients.map(YamlValue::path));
  }

  private static Proxies.Config proxies(YamlValue value) {
    Map<String, YamlValue> fields = value.fields("addresses", "header");
    List<YamlValue> addresses = value.required(fields, "addresses").items();
    addresses.forEach(each -> each.parse(Proxies::network));
    YamlValue header = value.required(fields, "header");
    if (!Proxies.HEADERS.contains(header.text())) {
      throw header.wrong("the one that they set: " + String.join(" or ", Proxies.HEADERS));
    }
    return new Proxies.Config(addresses.stream().map(YamlValue::text).toList(), header.text());
  }

  private static HttpLimits limits(YamlValue value) {
    Map<String, YamlValue> fields =
        value.fields("message", "headers", "streams", "idle", "memory", "connections");
    HttpLimits limits = HttpLimits.defaults();
    YamlValue message = fields.get("message");
    YamlValue headers = fields.get("headers");
    YamlValue streams = fields.get("streams");
    YamlValue idle = fields.get("idle");
    YamlValue memory = fields.get("memory");
    YamlValue connections = fields.get("connections");
    int messageBytes =
        message == null ? limits.messageBytes() : message.parse(text -> bytes(text, 1 << 30));
    long memoryBytes =
        memory == null
            ? Math.max(limits.memoryBytes(), messageBytes)
            : memory.parse(text -> bytes(text, 1 << 30));
    if (memory != null && memoryBytes < messageBytes) {
      throw memory.wrong("room for the largest message");
    }
    return new HttpLimits(
        headers == null ? limits.headerBytes() : headers.parse(text -> bytes(text, 1 << 20)),
        streams == null ? limits.streams() : streams.parse(EdgeFields::streams),
        limits.windowBytes(),
        idle == null ? limits.idle() : idle.parse(EdgeFields::time),
        messageBytes,
        memoryBytes,
        connections == null ? limits.connections() : connections.parse(EdgeFields::streams));
  }

  private static int bytes(String text, int most) {
    Matcher parts = SIZE.matcher(text);
    long bytes =
        parts.matches()
            ? Long.parseLong(parts.group(1)) << (parts.group(2).equals("KiB") ? 10 : 20)
            : 0;
    if (bytes < 1 || bytes > most) {
      throw new IllegalArgumentException(
          "\"%s\" (expected: a size such as 64KiB, %d MiB at most)".formatted(text, most >> 20));
    }
    return (int) bytes;
  }

  private static int streams(String text) {
    if (!text.matches("[1-9]\\d{0,5}")) {
      throw new IllegalArgumentException("\"%s\" (expected: 1 to 999999)".formatted(text));
    }
    return Integer.parseInt(text);
  }

  static Duration time(String text) {
    Matcher parts = TIME.matcher(text);
    long seconds =
        parts.matches()
            ? Long.parseLong(parts.group(1))
                * requireNonNull(SECONDS.get(parts.group(2)), "seconds")
            : 0;
    if (seconds < 1) {
      throw new IllegalArgumentException(
          "\"%s\" (expected: a time such as 30s, 5min or 1h)".formatted(text));
    }
    return Duration.ofSeconds(seconds);
  }
}
