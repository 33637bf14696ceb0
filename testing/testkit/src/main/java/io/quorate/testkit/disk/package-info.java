/**
 * A simulated disk with faults. {@link io.quorate.testkit.disk.SimDisk} is a {@link
 * io.quorate.core.wal.Disk} that tracks which bytes and names a power loss may destroy; a {@link
 * io.quorate.testkit.disk.FaultPlan} decides which fault strikes at which {@link
 * io.quorate.testkit.disk.Operation}; {@link io.quorate.testkit.disk.Choices} decide, by seed or
 * exhaustively, what survives.
 */
@NullMarked
package io.quorate.testkit.disk;

import org.jspecify.annotations.NullMarked;
