/**
 * Periodic background work. A {@code BackgroundLoop} repeats a task, and a {@code Scheduler} runs
 * it on a thread or in a simulator.
 */
@NullMarked
package io.quorate.core.internal.concurrent;

import org.jspecify.annotations.NullMarked;
