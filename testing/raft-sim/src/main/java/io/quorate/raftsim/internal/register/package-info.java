/**
 * The built-in workload and state machine: versioned registers, which allow each response to be
 * checked as soon as it arrives.
 */
@NullMarked
package io.quorate.raftsim.internal.register;

import org.jspecify.annotations.NullMarked;
