/**
 * Simulated nodes. A {@link io.quorate.raftsim.node.SimNode} runs a real replica on threads of
 * virtual time, and can crash between any two tasks and before any effect.
 */
@NullMarked
package io.quorate.raftsim.node;

import org.jspecify.annotations.NullMarked;
