package io.quorate.gateway.internal.config;

import io.quorate.gateway.internal.call.Canary;
import io.quorate.gateway.internal.proxy.HttpTarget;
import io.quorate.registry.ConfigView;
import io.quorate.registry.Freshness;
import io.quorate.registry.Registry;
import io.quorate.registry.ServiceView;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Follows the services and configurations that the routes take from the registry. Only {@link
 * #count} is thread-safe.
 */
final class RegistryViews {
  private static final Pattern NAME = Pattern.compile("registry:/+([\\w.-]{1,200})([/?].*)?");

  private record Key(Registry registry, String name) {}

  private final Map<Key, ServiceView> services = new ConcurrentHashMap<>();
  private final Map<Key, ConfigView<Map<String, String>>> configurations =
      new ConcurrentHashMap<>();

  /** Opens the views that a file needs, and closes the others. */
  void follow(GatewayFile file, Supplier<Registry> registry) {
    Stream<String> grpc =
        file.services().stream()
            .flatMap(each ->
                Stream.concat(
                    Stream.of(each.target()), each.next().map(Canary.Split::target).stream()));
    Stream<String> http =
        file.routes().stream()
            .flatMap(each ->
                Stream.concat(
                    Stream.of(each.target()), each.split().map(Canary.Split::target).stream()))
            .map(HttpTarget::text);
    Stream<String> descriptors =
        file.services().stream().flatMap(each -> each.descriptors().stream());
    keep(
        services,
        Stream.concat(grpc, http),
        registry,
        key -> key.registry.view(key.name),
        ServiceView::close);
    keep(
        configurations,
        descriptors,
        registry,
        key -> key.registry.config(key.name, entries -> entries),
        ConfigView::close);
  }

  private static <V> void keep(
      Map<Key, V> views,
      Stream<String> targets,
      Supplier<Registry> registry,
      Function<Key, V> open,
      Consumer<V> close) {
    Set<Key> used =
        targets
            .map(NAME::matcher)
            .filter(Matcher::matches)
            .map(each -> new Key(registry.get(), each.group(1)))
            .collect(Collectors.toSet());
    used.forEach(key -> views.computeIfAbsent(key, open));
    views.forEach((key, view) -> {
      if (!used.contains(key)) {
        views.remove(key);
        close.accept(view);
      }
    });
  }

  /** Returns the last known entries of a configuration, which may come from the disk cache. */
  Optional<Map<String, String>> lastKnown(Registry registry, String name) {
    return Optional.ofNullable(configurations.get(new Key(registry, name)))
        .flatMap(view -> view.current().value());
  }

  long count(Predicate<Freshness> condition) {
    return Stream.concat(
            services.values().stream().map(each -> each.current().freshness()),
            configurations.values().stream().map(ConfigView::freshness))
        .filter(condition)
        .count();
  }
}
