package com.example;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of scraping all replicas once.
 *
 * @param counters of each replica that responded, by its address
 * @param failures the address and the cause for each that did not
 */
record Sample(Map<String, Traffic> counters, List<String> failures) {

  /** Sums the increases. A new replica adds nothing, because its requests may be of any age. */
  Traffic since(Map<String, Traffic> before) {
    return counters.entrySet().stream()
        .map(now -> now.getValue().since(before.getOrDefault(now.getKey(), now.getValue())))
        .reduce(Traffic.NONE, Traffic::plus);
  }

  /** Keeps the counters of unreachable replicas, so that their errors count when they return. */
  Map<String, Traffic> merge(Map<String, Traffic> before) {
    Map<String, Traffic> merged = new HashMap<>(failures.isEmpty() ? Map.of() : before);
    merged.putAll(counters);
    return merged;
  }

  /** Returns why the increase does not cover every replica, if it does not. */
  Optional<String> gap(Map<String, Traffic> before) {
    if (!failures.isEmpty()) {
      return Optional.of("no metrics from " + String.join(", ", failures));
    }
    return before.keySet().containsAll(counters.keySet())
        ? Optional.empty()
        : Optional.of("a replica has been scraped only once");
  }
}
