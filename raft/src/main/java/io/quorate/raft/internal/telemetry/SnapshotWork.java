package io.quorate.raft.internal.telemetry;

import io.opentelemetry.api.common.Attributes;
import io.quorate.core.time.Ticker;
import io.quorate.raft.telemetry.RaftAttributes;
import org.jspecify.annotations.Nullable;

/**
 * Measures one snapshot operation: taking, sending, receiving or restoring. Reported once, when the
 * operation ends, not for each chunk. Not thread-safe.
 */
final class SnapshotWork {
  private final RaftMetrics metrics;
  private final Ticker ticker;
  private final Attributes attributes;
  private final long beganNanos;
  private long bytes;
  private boolean over;

  SnapshotWork(RaftMetrics metrics, Ticker ticker, Attributes group, String operation) {
    this.metrics = metrics;
    this.ticker = ticker;
    attributes = group.toBuilder().put(RaftAttributes.OPERATION, operation).build();
    beganNanos = ticker.nanos();
  }

  void moved(long more) {
    bytes += more;
  }

  /**
   * Records the end of the operation. Later calls are ignored.
   *
   * @param error the reason for a failure; null for success
   */
  void end(@Nullable String error) {
    if (over) {
      return;
    }
    over = true;
    metrics.snapshotBytes.add(bytes, attributes);
    metrics.snapshotDuration.record(
        (ticker.nanos() - beganNanos) / 1e9,
        error == null
            ? attributes
            : attributes.toBuilder().put(RaftAttributes.ERROR_TYPE, error).build());
  }
}
