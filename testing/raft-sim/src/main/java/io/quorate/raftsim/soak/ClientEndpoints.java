package io.quorate.raftsim.soak;

import java.nio.file.Path;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** The addresses at which clients reach the current nodes. Thread-safe. */
interface ClientEndpoints {
  /** The ids of all nodes, up or down. */
  Collection<Long> nodeIds();

  /**
   * Returns the Unix domain socket on which a node serves clients, or null while the node is down.
   * The path changes with each restart.
   */
  @Nullable Path socketPath(long node);
}
