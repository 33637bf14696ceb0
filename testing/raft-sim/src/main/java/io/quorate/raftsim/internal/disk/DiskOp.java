package io.quorate.raftsim.internal.disk;

import java.util.function.Consumer;

/**
 * A pending write to a simulated store.
 *
 * @param write the write's sequence number; 0 for an unnumbered write, such as a compaction
 * @param effect applies the write to the disk's contents
 */
record DiskOp(long write, Consumer<DiskState> effect) {}
