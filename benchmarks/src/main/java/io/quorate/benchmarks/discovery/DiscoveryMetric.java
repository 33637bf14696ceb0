package io.quorate.benchmarks.discovery;

/**
 * The metrics recorded for each library, in the order of the result tables. The phase {@code end}
 * is an instance's deregistration, {@code restart} is one registration plus one deregistration, and
 * {@code steady} is an idle period without changes.
 *
 * <p>The CPU times of {@code restart} are those of all consumers ({@code cpu}) and of the server
 * ({@code serverCpu}), per registration and deregistration. The requests and streams of the idle
 * phase are read from the server's own counters.
 */
public enum DiscoveryMetric {
  REGISTER_P50("p50@register", "ms"),
  REGISTER_P99("p99@register", "ms"),
  REGISTER_MAX("max@register", "ms"),
  END_P50("p50@end", "ms"),
  END_P99("p99@end", "ms"),
  END_MAX("max@end", "ms"),
  RESTART_CPU("cpu@restart", "ms"),
  RESTART_SERVER_CPU("serverCpu@restart", "ms"),
  STEADY_DETECTION("detection@steady", "s"),
  STEADY_REQUESTS("requests@steady", "/instance/min"),
  STEADY_STREAMS("streams@steady", "open"),
  STEADY_CPU("idleCpu@steady", "ms/min"),
  STEADY_SERVER_CPU("idleServerCpu@steady", "ms/min");

  private final String metric;
  private final String unit;

  DiscoveryMetric(String metric, String unit) {
    this.metric = metric;
    this.unit = unit;
  }

  /** Returns the name used in results: the quantity, {@code @} and the benchmark phase. */
  String metric() {
    return metric;
  }

  String unit() {
    return unit;
  }
}
