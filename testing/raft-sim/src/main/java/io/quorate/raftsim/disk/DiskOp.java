package io.quorate.raftsim.disk;

import java.util.function.Consumer;

/**
 * A write to a simulated store.
 *
 * @param write its number; 0 if it has none
 * @param effect applies it to the disk's contents
 */
record DiskOp(long write, Consumer<DiskState> effect) {}
