package io.quorate.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.codec.PayloadException;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads and writes the values that Go libraries store for an instance: a plain {@code host:port},
 * and the JSON of etcd's {@code naming/endpoints}.
 *
 * <p>The {@code Metadata} of the latter may be any JSON. The members of an object become the
 * instance's metadata, except for {@code weight} and {@code zone}. The registry writes that object
 * inside a JSON string: etcd 3.5's resolver hands the metadata to grpc-go, which compares it with
 * {@code ==} and panics on a map (etcd-io/etcd#19700).
 */
final class EndpointValue {
  private static final Pattern ADDRESS =
      Pattern.compile("(?:\\[([0-9A-Fa-f:.]+(?:%[\\w.-]+)?)]|([\\w.-]+)):(\\d{1,5})");
  private static final String WEIGHT = "weight";
  private static final String ZONE = "zone";
  private static final int SHOWN_CHARS_MAX = 100;

  private record AnyObject() {}

  /** Checks the syntax and limits the depth, which Gson's tree parser does not. */
  private static final Codec<AnyObject> STRICT = Codec.json(AnyObject.class);

  private EndpointValue() {}

  /** Returns an address in the form of Go's {@code net.JoinHostPort}. */
  static String address(String host, int port) {
    return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
  }

  /** Returns the value for {@code naming/endpoints}. */
  static String json(Instance instance, int port) {
    JsonObject metadata = new JsonObject();
    new TreeMap<>(instance.metadata()).forEach(metadata::addProperty);
    if (instance.weight() != Instance.WEIGHT) {
      metadata.addProperty(WEIGHT, instance.weight());
    }
    if (!instance.zone().isEmpty()) {
      metadata.addProperty(ZONE, instance.zone());
    }
    JsonObject value = new JsonObject();
    value.addProperty("Op", 0);
    value.addProperty("Addr", address(instance.host(), port));
    value.addProperty("Metadata", metadata.isEmpty() ? null : metadata.toString());
    return value.toString();
  }

  /**
   * Reads a value of either format into an instance whose id is its address. As in etcd's resolver,
   * {@code Op} is ignored: an endpoint exists for as long as its key does.
   *
   * @throws RuntimeException with the reason, if the value describes no instance
   */
  static Instance read(String service, String protocol, String text) {
    if (!text.startsWith("{")) {
      return at(service, protocol, text);
    }
    JsonObject value = parse(text);
    JsonElement address = member(value, "Addr");
    if (address.isJsonNull()) {
      throw new IllegalArgumentException(
          "value: no address (expected: a JSON field named host or Addr)");
    }
    Instance instance = at(service, protocol, text(address));
    Map<String, String> metadata = metadata(member(value, "Metadata"));
    String weight = metadata.getOrDefault(WEIGHT, "");
    if (weight.matches("\\d{1,5}") && Integer.parseInt(weight) <= Instance.WEIGHT_MAX) {
      instance = instance.weight(Integer.parseInt(weight));
      metadata.remove(WEIGHT);
    }
    String zone = metadata.getOrDefault(ZONE, "");
    metadata.remove(ZONE);
    return instance.zone(zone).metadata(metadata);
  }

  private static Instance at(String service, String protocol, String address) {
    Matcher parts = ADDRESS.matcher(address);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "address: '%s' (expected: host:port, with an IPv6 address in brackets)"
              .formatted(address.substring(0, Math.min(address.length(), SHOWN_CHARS_MAX))));
    }
    return Instance.of(service, parts.group(1) == null ? parts.group(2) : parts.group(1))
        .port(protocol, Integer.parseInt(parts.group(3)))
        .id(address);
  }

  private static Map<String, String> metadata(JsonElement any) {
    Map<String, String> entries = new TreeMap<>();
    if (any.isJsonNull() || text(any).isEmpty()) {
      return entries;
    }
    try {
      parse(text(any)).entrySet().stream()
          .filter(each -> !each.getValue().isJsonNull())
          .forEach(each -> entries.put(each.getKey(), text(each.getValue())));
    } catch (PayloadException notAnObject) {
      entries.put("metadata", text(any));
    }
    return entries;
  }

  private static JsonObject parse(String text) {
    STRICT.decode(text.getBytes(UTF_8));
    return JsonParser.parseString(text).getAsJsonObject();
  }

  /** Go's decoder ignores the case of member names. */
  private static JsonElement member(JsonObject object, String name) {
    return object.entrySet().stream()
        .filter(each -> each.getKey().equalsIgnoreCase(name))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(JsonNull.INSTANCE);
  }

  private static String text(JsonElement value) {
    return value.isJsonPrimitive() ? value.getAsString() : value.toString();
  }
}
