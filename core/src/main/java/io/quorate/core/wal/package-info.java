/**
 * A write-ahead log of opaque records with group commit. A {@link
 * io.quorate.core.wal.WriteAheadLog} assigns each append a position, acknowledges durability by
 * position, and reports in its {@link io.quorate.core.wal.Recovery} any damage caused by a crash or
 * a disk error. A {@link io.quorate.core.wal.Disk} is the storage interface; {@link
 * io.quorate.core.wal.WalTool} prints a log on the command line.
 *
 * <pre>
 *   append ──▶ AppendQueue ──batch──▶ WalWriter ──write, fsync──▶ Disk
 *                                        │ durable position
 *   awaitDurable ◀──── DurableGate ◀─────┘
 *
 *   open ──▶ LogScan (reads) ──▶ Recovery ──▶ LogRepair (writes)
 * </pre>
 *
 * <h2>Terminology</h2>
 *
 * <ul>
 *   <li>A <em>seal</em> is an empty frame, written when the log becomes idle, that proves to
 *       recovery that the preceding records were durable.
 *   <li>The <em>spare</em> is the preallocated file for the next segment.
 * </ul>
 */
@NullMarked
package io.quorate.core.wal;

import org.jspecify.annotations.NullMarked;
