/**
 * Simulated disks, with faults drawn from the seed. A {@link io.quorate.raftsim.disk.NodeDisk}
 * survives a node's crashes. A {@link io.quorate.raftsim.disk.WatchedStore} wraps a node's store
 * and records, as a {@link io.quorate.raftsim.disk.DiskState}, the writes that were reported as
 * durable.
 */
@NullMarked
package io.quorate.raftsim.disk;

import org.jspecify.annotations.NullMarked;
