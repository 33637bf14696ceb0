package io.quorate.raft.internal.trace;

/**
 * Receives trace events in the order in which they occur. It is called on the thread that steps the
 * core, and must return quickly and not throw.
 */
@FunctionalInterface
public interface TraceSink {

  /** Handles one trace event. */
  void event(TraceEvent event);
}
