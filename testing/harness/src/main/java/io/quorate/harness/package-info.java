/**
 * Processes for tests, benchmarks and the demo. A {@link io.quorate.harness.Command} starts a
 * {@link io.quorate.harness.ChildProcess}; a {@link io.quorate.harness.ProcessGroup} cleans up
 * several of them; {@link io.quorate.harness.Postgres} runs a real database server. Not published.
 */
@NullMarked
package io.quorate.harness;

import org.jspecify.annotations.NullMarked;
