package io.quorate.raft.internal.telemetry;

import io.opentelemetry.api.metrics.DoubleHistogram;
import io.opentelemetry.api.metrics.LongCounter;
import io.opentelemetry.api.metrics.Meter;
import java.util.List;

/** The synchronous instruments, which are updated as things happen. */
final class RaftMetrics {
  /** Histogram buckets that range from an fsync on a fast disk to a typical client timeout. */
  private static final List<Double> CALL_SECONDS =
      List.of(
          0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 1.0, 5.0);

  private static final List<Double> FORCE_SECONDS =
      List.of(0.00005, 0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.1, 0.5, 2.5);

  private static final List<Double> SNAPSHOT_SECONDS =
      List.of(0.01, 0.05, 0.25, 1.0, 5.0, 15.0, 60.0, 300.0, 1800.0);

  final DoubleHistogram proposalDuration;
  final DoubleHistogram readDuration;
  final DoubleHistogram forceDuration;
  final DoubleHistogram snapshotDuration;
  final LongCounter snapshotBytes;
  final LongCounter roleChanges;
  final LongCounter losses;

  RaftMetrics(Meter meter) {
    proposalDuration =
        histogram(
            meter, "proposal.duration", CALL_SECONDS, "Duration of a sample of the proposals");
    readDuration =
        histogram(meter, "read.duration", CALL_SECONDS, "Duration of a sample of the reads");
    forceDuration = histogram(meter, "disk.force.duration", FORCE_SECONDS, "Duration of fsyncs");
    snapshotDuration =
        histogram(meter, "snapshot.duration", SNAPSHOT_SECONDS, "Duration of snapshot operations");
    snapshotBytes =
        counter(
            meter, "snapshot.io", "By", "Bytes of snapshots taken, sent, received and restored");
    roleChanges = counter(meter, "role.changes", "{change}", "Changes of the node's role");
    losses = counter(meter, "transport.losses", "{loss}", "Losses of messages to a node");
  }

  private static LongCounter counter(Meter meter, String name, String unit, String description) {
    return meter
        .counterBuilder("quorate.raft." + name)
        .setUnit(unit)
        .setDescription(description)
        .build();
  }

  private static DoubleHistogram histogram(
      Meter meter, String name, List<Double> buckets, String description) {
    return meter
        .histogramBuilder("quorate.raft." + name)
        .setUnit("s")
        .setDescription(description)
        .setExplicitBucketBoundariesAdvice(buckets)
        .build();
  }
}
