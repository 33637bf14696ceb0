package io.quorate.spring;

import static java.util.Objects.requireNonNullElse;

import io.quorate.resilience.RateLimiter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.core.env.Environment;
import org.springframework.web.util.pattern.PathPattern;
import org.springframework.web.util.pattern.PathPatternParser;

/** {@link RateLimits} from properties. */
final class ConfiguredRateLimits implements RateLimits {
  private static final String PREFIX = "quorate.rate-limits";

  /** A limiter, and the requests that it applies to. */
  record Limit(RateLimitProperties values, RateLimiter limiter, List<PathPattern> paths) {}

  private final Environment environment;
  private volatile Map<String, Limit> limits = Map.of();

  ConfiguredRateLimits(Environment environment) {
    this.environment = environment;
    refresh();
  }

  /** Applies the current properties, or none of them if one is invalid. */
  void refresh() {
    Map<String, Limit> next = new TreeMap<>();
    StrictBinding.map(environment, PREFIX, RateLimitProperties.class)
        .forEach((name, values) -> {
          Limit known = limits.get(name);
          next.put(
              name,
              known != null && known.values().equals(values)
                  ? known
                  : StrictBinding.validated(PREFIX + "." + name, () -> create(values)));
        });
    limits = next;
  }

  private static Limit create(RateLimitProperties values) {
    List<PathPattern> paths = new ArrayList<>();
    for (String path : values.paths()) {
      if (!path.startsWith("/")) {
        throw new IllegalArgumentException(
            "paths: \"%s\" (expected: a pattern like /orders/**)".formatted(path));
      }
      paths.add(PathPatternParser.defaultInstance.parse(path));
    }
    int burst = requireNonNullElse(values.burst(), values.permits());
    return new Limit(values, RateLimiter.of(values.permits(), values.period(), burst), paths);
  }

  Collection<Limit> all() {
    return limits.values();
  }

  @Override
  public RateLimiter get(String name) {
    Limit limit = limits.get(name);
    if (limit == null) {
      throw new IllegalArgumentException(
          "name: \"%s\" (expected: one of %s %s)".formatted(name, PREFIX, limits.keySet()));
    }
    return limit.limiter();
  }
}
