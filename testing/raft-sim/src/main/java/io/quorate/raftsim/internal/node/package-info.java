/**
 * Simulated nodes, which run real replicas in virtual time and can crash between any two tasks or
 * before any effect.
 */
@NullMarked
package io.quorate.raftsim.internal.node;

import org.jspecify.annotations.NullMarked;
