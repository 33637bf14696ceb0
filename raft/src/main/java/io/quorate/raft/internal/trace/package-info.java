/**
 * Traces of the consensus core, with the event names of etcd's raft library, so that a run can be
 * checked against its TLA+ specification ({@code Traceetcdraft.tla}). A {@link
 * io.quorate.raft.internal.trace.Tracer} observes the core's inputs and effects and reports events
 * to a {@link io.quorate.raft.internal.trace.TraceSink}.
 */
@NullMarked
package io.quorate.raft.internal.trace;

import org.jspecify.annotations.NullMarked;
