/**
 * Tests of sagas: of the state machine's records and effects, and of coordinators on real logs.
 *
 * <p>{@link io.quorate.saga.SagaDriver} defines the notation for calls and records, such as {@code
 * ~hold} and {@code STEP?}.
 */
@NullMarked
package io.quorate.saga;

import org.jspecify.annotations.NullMarked;
