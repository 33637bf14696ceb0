package io.quorate.raft.internal;

import io.quorate.raft.core.Status;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Diagnostic details of a node, in addition to its {@link Status}. Returned by {@code
 * RaftNode.diagnostics}.
 *
 * @param status the node's status
 * @param stopped the reason why the node stopped; {@code null} while it is running
 * @param diskWait how long the oldest pending write has been waiting to become durable
 * @param silences the time since the last message from each peer that has sent one, by node id
 */
public record Diagnostics(
    Status status, @Nullable Throwable stopped, Duration diskWait, Map<Long, Duration> silences) {
  public Diagnostics {
    silences = Map.copyOf(silences);
  }
}
