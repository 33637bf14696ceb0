/**
 * Simulated disks, which outlive a node's crashes and track the writes that were reported as
 * durable.
 */
@NullMarked
package io.quorate.raftsim.internal.disk;

import org.jspecify.annotations.NullMarked;
