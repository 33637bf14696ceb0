package io.quorate.raftsim.soak;

import java.nio.file.Path;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** The addresses at which clients reach the current nodes. Thread-safe. */
interface ClientEndpoints {
  /** The ids of all nodes, up or down. */
  Collection<Long> nodeIds();

  /**
   * The socket file on which a node serves clients, a new one after each start; null while it is
   * down.
   */
  @Nullable Path socketPath(long node);
}
