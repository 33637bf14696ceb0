/**
 * A simulated node as tests see it. {@link io.quorate.raftsim.node.SimMember} gives a state machine
 * access to its node, and {@link io.quorate.raftsim.node.NodeHabits} configures delays and crashes.
 */
@NullMarked
package io.quorate.raftsim.node;

import org.jspecify.annotations.NullMarked;
