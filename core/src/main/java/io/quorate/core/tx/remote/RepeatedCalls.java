package io.quorate.core.tx.remote;

import io.quorate.core.tx.BranchRef;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks whether a participant may have received a call before. {@link BranchRef#attempt} is not
 * sufficient, because it restarts at 1 after a crash or an operator's retry. Thread-safe.
 *
 * @hidden
 */
public final class RepeatedCalls {
  /**
   * The repeated calls in flight. The map is static because the application code between a
   * coordinator and a client passes on only the {@link BranchRef}.
   */
  private static final Map<BranchRef, Integer> RUNNING = new ConcurrentHashMap<>();

  private RepeatedCalls() {}

  /** Runs a call and marks it as a repeat for its duration. Used by coordinators. */
  public static <T> T run(BranchRef ref, Callable<T> call) throws Exception {
    RUNNING.merge(ref, 1, Integer::sum);
    try {
      return call.call();
    } finally {
      RUNNING.computeIfPresent(ref, (same, count) -> count == 1 ? null : count - 1);
    }
  }

  /** Returns whether the participant may have received the running call before. Used by clients. */
  public static boolean isRepeated(BranchRef ref) {
    return ref.attempt() > 1 || RUNNING.containsKey(ref);
  }
}
