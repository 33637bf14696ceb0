package io.quorate.gateway.internal.proxy;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Weighted round robin over a fixed list of endpoints. Immutable. */
final class RoundRobin {
  static final RoundRobin EMPTY = new RoundRobin(Map.of());

  /** 2³² divided by the golden ratio: its multiples are spread evenly over any range. */
  private static final int GOLDEN = 0x9E3779B9;

  private final List<Endpoint> endpoints;

  /** The running totals of the weights; empty if they are equal. */
  private final long[] sums;

  RoundRobin(Map<Endpoint, Integer> weights) {
    endpoints = List.copyOf(weights.keySet());
    sums =
        Set.copyOf(weights.values()).size() <= 1
            ? new long[0]
            : weights.values().stream().mapToLong(each -> each).toArray();
    Arrays.parallelPrefix(sums, Long::sum);
  }

  boolean hasHealthy() {
    for (Endpoint each : endpoints) {
      if (!each.health().isEjected()) {
        return true;
      }
    }
    return false;
  }

  Endpoint draw(int turn) {
    if (sums.length == 0) {
      return endpoints.get(Integer.remainderUnsigned(turn, endpoints.size()));
    }
    long point = (Integer.toUnsignedLong(turn * GOLDEN) * sums[sums.length - 1]) >>> 32;
    int found = Arrays.binarySearch(sums, point + 1);
    return endpoints.get(found < 0 ? -found - 1 : found);
  }
}
