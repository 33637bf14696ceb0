/**
 * The child process of a soak: a real server with a line protocol for clients ({@link
 * io.quorate.raftsim.internal.soak.node.SoakNode}), a state machine with a digest of all applied
 * commands, and a disk that can be slowed down.
 */
@NullMarked
package io.quorate.raftsim.internal.soak.node;

import org.jspecify.annotations.NullMarked;
