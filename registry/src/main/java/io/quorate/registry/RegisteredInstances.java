package io.quorate.registry;

import com.google.protobuf.ByteString;
import io.quorate.etcd.api.KeyValue;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns the keys of one service into its instances. Used on the event loop. */
final class RegisteredInstances {
  private static final Logger log = LoggerFactory.getLogger(RegisteredInstances.class);

  private final ServiceLayout layout;
  private final String service;
  private final int prefixBytes;

  /** The instances, keyed by the part of the etcd key after the service's prefix. */
  private final SortedMap<String, Instance> registered = new TreeMap<>();

  /** The status overrides from {@link DrainMarker}s, by instance id. */
  private final Map<String, Instance.Status> overrides = new HashMap<>();

  RegisteredInstances(ServiceLayout layout, String service) {
    this.layout = layout;
    this.service = service;
    prefixBytes = layout.prefix(service).size();
  }

  /**
   * Applies changes. A value that cannot be read is logged, and its instance stays as it was.
   *
   * @param keys all keys of the service after the changes
   */
  void update(Set<ByteString> changed, Map<ByteString, KeyValue> keys) {
    for (ByteString key : changed) {
      try {
        update(key.substring(prefixBytes).toStringUtf8(), keys.get(key));
      } catch (RuntimeException unreadable) {
        log.error(
            "registry.instance.unreadable key={} why={}",
            key.toStringUtf8(),
            unreadable.getMessage());
      }
    }
  }

  private void update(String suffix, @Nullable KeyValue stored) {
    String name = layout.isQuorate() ? suffix.split("/", 2)[0] : suffix;
    boolean isMarker = layout.isQuorate() && suffix.endsWith(DrainMarker.SUFFIX);
    if (stored == null) {
      (isMarker ? overrides : registered).remove(name);
    } else if (isMarker) {
      overrides.put(name, DrainMarker.read(stored.getValue()).override());
    } else {
      registered.put(name, layout.read(service, name, stored.getValue()));
    }
  }

  /** Returns a new map of the instances by id; keys with the same id count once. */
  SortedMap<String, Instance> byId() {
    if (!layout.isQuorate()) {
      SortedMap<String, Instance> instances = new TreeMap<>();
      registered.values().forEach(each -> instances.put(each.id(), each));
      return instances;
    }
    SortedMap<String, Instance> instances = new TreeMap<>(registered);
    overrides.forEach(
        (id, status) -> instances.computeIfPresent(id, (same, it) -> it.status(status)));
    return instances;
  }
}
