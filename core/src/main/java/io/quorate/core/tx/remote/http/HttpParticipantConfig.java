package io.quorate.core.tx.remote.http;

import io.quorate.core.tx.Phase;
import io.quorate.core.tx.remote.TraceHeaders;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The validated settings of an {@link HttpParticipantBuilder}. */
record HttpParticipantConfig(
    Map<Phase, URI> targets,
    Duration timeout,
    int responseBytesMax,
    @Nullable String contentType,
    Map<String, Supplier<String>> headers,
    TraceHeaders trace,
    Set<Integer> refusals,
    boolean hasBareKeys) {
  HttpParticipantConfig {
    targets = Map.copyOf(targets);
    headers = Map.copyOf(headers);
  }

  URI target(Phase phase) {
    URI target = targets.get(phase);
    if (target == null) {
      throw new IllegalStateException("the participant has no URL for the phase " + phase);
    }
    return target;
  }
}
