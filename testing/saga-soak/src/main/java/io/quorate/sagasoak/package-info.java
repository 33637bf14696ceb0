/**
 * Saga coordinators in several processes. A {@code Cluster} runs PostgreSQL and controls each
 * {@code Service} process through an {@code Instance}. {@link io.quorate.sagasoak.SoakSaga} applies
 * {@code Load} and {@code Faults} and ends each {@code Round} with an {@code Audit}, or takes
 * {@code Measurements}. Not published.
 */
@NullMarked
package io.quorate.sagasoak;

import org.jspecify.annotations.NullMarked;
