package io.quorate.raft;

import io.quorate.raft.core.Status;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What an operator wants to know of a node besides its {@link Status}.
 *
 * @param stopped why it takes no part any more; {@code null} while it runs
 * @param diskWait for how long its oldest write has not been durable
 * @param silences the time since the last message of each node that it has heard from
 */
public record Diagnostics(
    Status status, @Nullable Throwable stopped, Duration diskWait, Map<Long, Duration> silences) {
  public Diagnostics {
    silences = Map.copyOf(silences);
  }
}
