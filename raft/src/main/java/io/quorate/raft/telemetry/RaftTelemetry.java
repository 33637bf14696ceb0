package io.quorate.raft.telemetry;

import static java.util.Objects.requireNonNull;

import io.opentelemetry.api.OpenTelemetry;
import io.quorate.core.time.Ticker;

/**
 * Exports the spans and metrics of a server to OpenTelemetry. To enable it:
 *
 * <pre>{@code
 * ServerConfig.of(1, directory).telemetry(RaftTelemetry.of(openTelemetry))
 * }</pre>
 *
 * <p>The package description lists the names and the overhead. Several servers may share one
 * instance. A server stops reporting when it is closed.
 *
 * @param openTelemetry provides the meters and tracers; must be thread-safe
 * @param ticker the monotonic clock that measures durations
 */
public record RaftTelemetry(OpenTelemetry openTelemetry, Ticker ticker) {

  /**
   * The maximum number of groups per server that have their own metrics, in the order in which they
   * are joined. Further groups are aggregated as the group {@code other} and have no gauges.
   *
   * <p>Only open groups count. OpenTelemetry keeps the counters and histograms of dropped groups,
   * up to its own cardinality limit, so reuse group ids if you create and drop many groups.
   */
  public static final int GROUPS_MAX = 100;

  public RaftTelemetry {
    requireNonNull(openTelemetry, "openTelemetry");
    requireNonNull(ticker, "ticker");
  }

  /** Returns telemetry that uses the given OpenTelemetry instance and the system clock. */
  public static RaftTelemetry of(OpenTelemetry openTelemetry) {
    return new RaftTelemetry(openTelemetry, Ticker.system());
  }
}
