package io.quorate.gateway.internal.config;

import static java.util.Objects.requireNonNull;

import com.google.api.HttpRule;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.grpc.StatusException;
import io.quorate.core.internal.Passwords;
import io.quorate.gateway.internal.call.Backend;
import io.quorate.gateway.internal.call.RouteTable;
import io.quorate.gateway.internal.json.JsonSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads service descriptors from a file, a registry or server reflection. If one of the latter two
 * is unavailable or returns an unusable descriptor, the previous descriptor stays in use.
 *
 * <p>A {@code .proto} file that many services import is kept in memory once, and a descriptor set
 * that many services name is read once per reload or refresh. Reflection asks only a route's {@code
 * to}, and never its canary.
 */
final class Descriptors {
  private static final Logger LOG = LoggerFactory.getLogger(Descriptors.class);

  /** The last usable set of each {@link #source}. Equal sets are the same object. */
  private final Map<String, DescriptorFiles> known = new HashMap<>();

  /** The sources whose last lookup failed, so that each outage is logged once. */
  private final Set<String> failing = new HashSet<>();

  /** The files that were last reported as skipped, by service. */
  private final Map<String, List<String>> skipped = new HashMap<>();

  /** The last replaced source of each service, so that a rollback works while it is unavailable. */
  private final Map<String, String> previous = new HashMap<>();

  private final Map<String, Long> lastSuccesses = new HashMap<>();
  private long successes;

  private List<ServiceRoute> active = List.of();

  static boolean hasFile(ServiceRoute route) {
    return route.descriptors().filter(place -> !place.startsWith(GatewayFile.REGISTRY)).isPresent();
  }

  /**
   * Reads the descriptor of a route that {@linkplain #hasFile has a file}.
   *
   * @throws IllegalArgumentException if the file cannot be used
   */
  DescriptorFiles.Service readFile(ServiceRoute route, StoredDescriptors stored) {
    String place = route.descriptors().orElseThrow();
    try {
      return read(route, Path.of(place), stored);
    } catch (IllegalArgumentException invalid) {
      throw Passwords.mask(invalid, place);
    }
  }

  /**
   * Returns the descriptor of a service, or null if it is not known yet. A file must have been
   * {@linkplain #readFile read} first.
   *
   * @param lookups must have started the lookup of a route that uses reflection
   * @param unknown receives the reason if the lookup fails
   * @param types receives the service's own file, and then the others of its descriptor set
   */
  @Nullable ServiceDescriptor of(
      ServiceRoute route,
      StoredDescriptors stored,
      Backend backend,
      ReflectionLookups lookups,
      Map<String, String> unknown,
      Set<FileDescriptor> types) {
    DescriptorFiles.Service service = load(route, stored, backend, lookups, unknown);
    if (service == null) {
      return null;
    }
    if (!service.skipped().equals(skipped.put(route.name(), service.skipped()))) {
      for (String why : service.skipped()) {
        LOG.warn("gateway.descriptor.skipped service={} why={}", route.name(), why);
      }
    }
    types.add(service.descriptor().getFile());
    types.addAll(service.files());
    return service.descriptor();
  }

  private DescriptorFiles.@Nullable Service load(
      ServiceRoute route,
      StoredDescriptors stored,
      Backend backend,
      ReflectionLookups lookups,
      Map<String, String> unknown) {
    String place = route.descriptors().orElse(route.target());
    String key = source(route);
    if (hasFile(route)) {
      return requireNonNull(known.get(key)).service(route.name());
    }
    try {
      DescriptorFiles now =
          shared(
              route.descriptors().isPresent() ? stored.inRegistry(place) : lookups.filesOf(route));
      // Validate the descriptor before accepting it: its annotations may be invalid, or it may
      // have dropped a method or field that the route's rules use.
      List<HttpRule> rules = known.containsKey(key) ? route.rules() : List.of();
      new RouteTable.Builder(JsonSettings.defaults())
          .add(now.service(route.name()).descriptor(), backend, rules);
      known.put(key, now);
      failing.remove(key);
      lastSuccesses.put(key, ++successes);
    } catch (IOException | StatusException | IllegalArgumentException e) {
      String why = Passwords.of(List.of(place)).mask(why(e));
      unknown.put(route.name(), why);
      if (failing.add(key)) {
        LOG.warn("gateway.descriptor.failed service={} why={}", route.name(), why);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    DescriptorFiles last = known.get(key);
    return last == null ? null : last.service(route.name());
  }

  /** Returns a number that grows with each successful lookup, or 0 if the route has had none. */
  long lastSuccess(ServiceRoute route) {
    return lastSuccesses.getOrDefault(source(route), 0L);
  }

  private static String source(ServiceRoute route) {
    return route.name() + " " + route.descriptors().orElse(route.target());
  }

  /** Prefers an equal set that is already built, because each open stream keeps its set alive. */
  private DescriptorFiles shared(DescriptorFiles loaded) {
    return known.values().stream().filter(loaded::hasSameFiles).findAny().orElse(loaded);
  }

  /** Forgets all sources except those of these routes, and each one's {@link #previous}. */
  void keep(List<ServiceRoute> routes) {
    Set<String> sources = routes.stream().map(Descriptors::source).collect(Collectors.toSet());
    Set<String> names = routes.stream().map(ServiceRoute::name).collect(Collectors.toSet());
    for (ServiceRoute route : active) {
      if (!sources.contains(source(route))) {
        previous.put(route.name(), source(route));
      }
    }
    active = routes;
    previous.keySet().retainAll(names);
    known.keySet().removeIf(source -> !sources.contains(source) && !previous.containsValue(source));
    failing.retainAll(sources);
    lastSuccesses.keySet().retainAll(sources);
    skipped.keySet().retainAll(names);
  }

  /** Describes a failure, including the cause, which holds the address of a failed connection. */
  private static String why(Exception e) {
    return e instanceof StatusException && e.getCause() != null
        ? e.getMessage() + ": " + e.getCause().getMessage()
        : String.valueOf(e.getMessage());
  }

  private DescriptorFiles.Service read(ServiceRoute route, Path file, StoredDescriptors stored) {
    try {
      DescriptorFiles set = shared(stored.inFile(file));
      DescriptorFiles.Service service = set.service(route.name());
      known.put(source(route), set);
      return service;
    } catch (IOException e) {
      throw new IllegalArgumentException(file + ": " + TextFile.why(e), e);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
    }
  }
}
