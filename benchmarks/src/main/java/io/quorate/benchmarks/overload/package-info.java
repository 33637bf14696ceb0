/**
 * The benchmark {@code resilience}: what callers get from a service that becomes slow, stalls or
 * has too much to do. {@link io.quorate.benchmarks.overload.ScenarioRun} sends the same calls
 * through each {@link io.quorate.benchmarks.overload.Caller} to a {@link
 * io.quorate.benchmarks.overload.BusyServer} of its own, all at the same time.
 */
@NullMarked
package io.quorate.benchmarks.overload;

import org.jspecify.annotations.NullMarked;
