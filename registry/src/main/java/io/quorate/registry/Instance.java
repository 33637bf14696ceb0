package io.quorate.registry;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * One running copy of a service, with its address and metadata. Immutable.
 *
 * <pre>{@code
 * Instance.of("orders", "10.0.0.7").port("grpc", 8443).zone("eu-1a").metadata("version", "2")
 * }</pre>
 *
 * @param service the name of the service: 1 to 200 letters, digits and {@code . _ -}
 * @param id unique among the instances of the service; may also contain {@code : %} and brackets
 * @param host a host name or IP address that other machines can reach
 * @param ports the port for each protocol name, 1 to 65535
 * @param zone the availability zone; empty if there is none
 * @param weight its share of the traffic relative to the other instances, 0 to 10,000; 100 by
 *     default. With 0 it gets traffic only if no other instance has a weight
 * @param metadata entries by which clients can select instances, such as a version
 * @param status whether it accepts calls
 */
public record Instance(
    String service,
    String id,
    String host,
    Map<String, Integer> ports,
    String zone,
    int weight,
    Map<String, String> metadata,
    Status status) {
  /** The name of the port that gRPC channels connect to. */
  public static final String GRPC = "grpc";

  static final int WEIGHT = 100;
  static final int WEIGHT_MAX = 10_000;
  private static final int PORT_MAX = 65_535;
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,200}");
  private static final Pattern ID = Pattern.compile("[A-Za-z0-9._:%\\[\\]-]{1,200}");

  /** The zone of an IPv6 address outside fe80::/10, with the address as the first group. */
  private static final Pattern NEEDLESS_ZONE =
      Pattern.compile("(?i)^(\\[?+(?!fe[89ab]\\p{XDigit}:)\\p{XDigit}*:[\\p{XDigit}:.]+)%[^\\]]+");

  /** The lifecycle state of an instance, which determines whether clients call it. */
  public enum Status {
    /** The instance gets no calls, because it is not ready yet or fails its health check. */
    STARTING,
    /** The instance accepts calls. */
    SERVING,
    /**
     * The instance gets no new calls, because it is shutting down or an operator has drained it.
     */
    DRAINING
  }

  public Instance {
    requireName(service);
    if (!isId(requireNonNull(id, "id"))) {
      throw new IllegalArgumentException(
          "id: '%s' (expected: 1 to 200 letters, digits and . _ - : %% [ ])".formatted(id));
    }
    if (requireNonNull(host, "host").isBlank()) {
      throw new IllegalArgumentException("host: blank (expected: a name or an address)");
    }
    ports.forEach((protocol, port) -> {
      if (port < 1 || port > PORT_MAX) {
        throw new IllegalArgumentException(
            "port: %s %d (expected: 1..%d)".formatted(protocol, port, PORT_MAX));
      }
    });
    Require.within("weight", weight, 0, WEIGHT_MAX);
    requireNonNull(zone, "zone");
    requireNonNull(status, "status");
    ports = Map.copyOf(ports);
    metadata = Map.copyOf(metadata);
  }

  static String requireName(String service) {
    return requireName("service", service);
  }

  static String requireName(String field, String name) {
    if (!isName(requireNonNull(name, field))) {
      throw new IllegalArgumentException(
          "%s: '%s' (expected: 1 to 200 letters, digits and . _ -)".formatted(field, name));
    }
    return name;
  }

  static boolean isName(String text) {
    return NAME.matcher(text).matches();
  }

  static boolean isId(String text) {
    return ID.matcher(text).matches();
  }

  /** Parses a status name, ignoring case. */
  static Status parseStatus(String name) {
    try {
      return Status.valueOf(name.toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException unknown) {
      throw new IllegalArgumentException(
          "status: '%s' (expected: STARTING, SERVING or DRAINING)".formatted(name), unknown);
    }
  }

  /**
   * Returns an instance without ports, whose id is its host; {@link #port} adds the port to both.
   *
   * @param host a name or an IP address. The zone of an IPv6 address, such as {@code %eth0}, names
   *     an interface of this machine, so it is removed unless the address is link-local
   */
  public static Instance of(String service, String host) {
    String address = NEEDLESS_ZONE.matcher(requireNonNull(host, "host")).replaceFirst("$1");
    return new Instance(service, address, address, Map.of(), "", WEIGHT, Map.of(), Status.SERVING);
  }

  /**
   * Returns a copy with a port for this protocol. For the first port, an id that is still the host
   * becomes {@code host:port}.
   */
  public Instance port(String protocol, int port) {
    String next = ports.isEmpty() && id.equals(host) ? host + ":" + port : id;
    return new Instance(
        service, next, host, with(ports, protocol, port), zone, weight, metadata, status);
  }

  /** Returns a copy with this id. */
  public Instance id(String id) {
    return new Instance(service, id, host, ports, zone, weight, metadata, status);
  }

  /** Returns a copy in this availability zone. */
  public Instance zone(String zone) {
    return new Instance(service, id, host, ports, zone, weight, metadata, status);
  }

  /** Returns a copy with this weight, from 0 to 10,000. */
  public Instance weight(int weight) {
    return new Instance(service, id, host, ports, zone, weight, metadata, status);
  }

  /** Returns a copy in which this metadata entry is added or replaced. */
  public Instance metadata(String name, String value) {
    return new Instance(
        service, id, host, ports, zone, weight, with(metadata, name, value), status);
  }

  Instance metadata(Map<String, String> all) {
    return new Instance(service, id, host, ports, zone, weight, all, status);
  }

  /** Returns a copy with this status. */
  public Instance status(Status status) {
    return new Instance(service, id, host, ports, zone, weight, metadata, status);
  }

  private static <T> Map<String, T> with(Map<String, T> map, String name, T value) {
    Map<String, T> more = new TreeMap<>(map);
    more.put(requireNonNull(name, "name"), requireNonNull(value, "value"));
    return more;
  }
}
