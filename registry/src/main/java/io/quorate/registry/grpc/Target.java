package io.quorate.registry.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.core.internal.Passwords;
import io.quorate.registry.Instance;
import java.net.URI;
import java.net.URLDecoder;
import java.util.Map;
import java.util.TreeMap;

/**
 * A parsed {@code registry:///SERVICE?name=value} target, which selects a channel's instances.
 *
 * @param metadata the entries that an instance must have
 */
record Target(String service, Map<String, String> metadata) {

  static Target of(URI target) {
    String path = String.valueOf(target.getPath());
    if (target.getAuthority() != null || !path.matches("/[^/]+")) {
      throw new IllegalArgumentException(
          "target: '%s' (expected: registry:///SERVICE)".formatted(Passwords.maskUrl(target)));
    }
    Map<String, String> metadata = new TreeMap<>();
    String query = target.getRawQuery() == null ? "" : target.getRawQuery();
    for (String each : query.isEmpty() ? new String[0] : query.split("&", -1)) {
      String[] parts = each.split("=", 2);
      if (parts.length < 2 || parts[0].isEmpty()) {
        throw new IllegalArgumentException(
            "target: '%s' (expected: ?name=value, for metadata of the instances)"
                .formatted(Passwords.maskUrl(target)));
      }
      metadata.put(URLDecoder.decode(parts[0], UTF_8), URLDecoder.decode(parts[1], UTF_8));
    }
    return new Target(path.substring(1), metadata);
  }

  boolean accepts(Instance instance) {
    return instance.ports().containsKey(Instance.GRPC)
        && instance.metadata().entrySet().containsAll(metadata.entrySet());
  }

  @Override
  public String toString() {
    return metadata.isEmpty() ? service : service + metadata;
  }
}
