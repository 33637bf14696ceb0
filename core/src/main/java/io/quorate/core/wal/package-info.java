/**
 * A write-ahead log of opaque records with group commit.
 *
 * <pre>
 *   append ──▶ AppendQueue ──batch──▶ WalWriter ──write, fsync──▶ Disk
 *                                        │ durable position
 *   awaitDurable ◀──── DurableGate ◀─────┘
 *
 *   open ──▶ LogScan (reads) ──▶ Recovery ──▶ LogRepair (writes)
 * </pre>
 *
 * <h2>Source map</h2>
 *
 * <p>Start with {@link io.quorate.core.wal.WriteAheadLog}, which assigns each append a position and
 * acknowledges durability by position.
 *
 * <ul>
 *   <li>API types: {@code WalConfig}, {@code WalRuntime}, {@code WalEntry}, {@code WalRecord},
 *       {@code Room}, and {@code WalException} with its subclasses.
 *   <li>Appending: the diagram's upper path, with {@code Batch} and {@code Completions}.
 *   <li>Opening: {@code WalOpener} runs the lower path. {@link io.quorate.core.wal.Recovery} and
 *       {@code LostRange} report any damage caused by a crash or a disk error.
 *   <li>Reading: {@code Replay}, {@code SegmentWalk}, {@code SegmentReader} and {@code
 *       WalContents}. {@link io.quorate.core.wal.WalTool} prints a log on the command line.
 *   <li>Files and their format: {@code SegmentStore}, {@code Segment}, {@code SegmentHeader} and
 *       {@code Frame}. {@code Housekeeper} runs preallocation and deletion.
 *   <li>Storage: the interfaces {@link io.quorate.core.wal.Disk} and {@code DiskFile}, implemented
 *       by {@code FileSystemDisk} and {@code FileSystemFile}.
 * </ul>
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
