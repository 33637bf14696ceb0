package io.quorate.gateway.internal.config;

import com.google.api.HttpRule;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.grpc.StatusException;
import io.quorate.gateway.internal.call.Backend;
import io.quorate.gateway.internal.call.RouteTable;
import io.quorate.gateway.internal.json.JsonSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The descriptors of services: from a file, a registry or the servers themselves. The latter two
 * can be away, or give one that cannot be used: then the one from before holds.
 */
final class Descriptors {
  private static final Logger LOG = LoggerFactory.getLogger(Descriptors.class);

  private final Upstreams upstreams;
  private final Map<String, ServiceDescriptor> known = new HashMap<>();

  /** What could not be asked last time, or had an answer that could not be used. */
  private final Set<String> failing = new HashSet<>();

  Descriptors(Upstreams upstreams) {
    this.upstreams = upstreams;
  }

  /**
   * The descriptor of a service; null if it is not known yet.
   *
   * @param unknown gets the reason if it cannot be had now
   * @throws IllegalArgumentException if it is in a file that cannot be used
   */
  @Nullable ServiceDescriptor of(
      ServiceRoute route,
      Optional<RegistryAccess> etcd,
      Backend backend,
      Map<String, String> unknown) {
    String place = route.descriptors().orElse(route.target());
    if (route.descriptors().isPresent() && !place.startsWith(GatewayFile.REGISTRY)) {
      return read(route.name(), Path.of(place));
    }
    String key = route.name() + " " + place;
    try {
      ServiceDescriptor now =
          route.descriptors().isPresent()
              ? DescriptorFiles.ofSet(upstreams.configured(etcd, place)).service(route.name())
              : ReflectionClient.service(backend.channel(), route.name());
      // Its own rules may be wrong, or it lacks what the route's rules have used so far.
      List<HttpRule> rules = known.containsKey(key) ? route.rules() : List.of();
      var unused = new RouteTable.Builder(JsonSettings.defaults()).add(now, backend, rules);
      known.put(key, now);
      failing.remove(key);
    } catch (IOException | StatusException | IllegalArgumentException e) {
      String why = why(e);
      unknown.put(route.name(), why);
      if (failing.add(key)) {
        LOG.warn("gateway.descriptor.failed service={} why={}", route.name(), why);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return known.get(key);
  }

  /** A failed connection has its address in the cause. */
  private static String why(Exception e) {
    return e instanceof StatusException && e.getCause() != null
        ? e.getMessage() + ": " + e.getCause().getMessage()
        : String.valueOf(e.getMessage());
  }

  private static ServiceDescriptor read(String service, Path file) {
    try {
      return DescriptorFiles.ofSet(Files.readAllBytes(file)).service(service);
    } catch (IOException e) {
      throw new IllegalArgumentException(file + ": " + TextFile.why(e), e);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
    }
  }
}
