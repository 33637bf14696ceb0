/**
 * Durable storage of a node's groups.
 *
 * <h2>Source map</h2>
 *
 * <p>Start with {@code RaftStore}, which owns the log that all groups share, and {@code
 * StoredReplica}, which combines one group's log and snapshots.
 *
 * <ul>
 *   <li>A group's log: {@code GroupStore} carries out the writes of {@link
 *       io.quorate.raft.core.Effects} and reports when they are durable, with {@code WriteLedger},
 *       {@code LogPositions} and {@code EntryRange}.
 *   <li>The shared log's format and cleanup: {@code StoreRecords}, {@code Checkpoint}, {@code
 *       Rewrite} and {@code Tombstones}.
 *   <li>Term and vote: {@code GroupState}, {@code HardStateSlots} and {@code SlotWriter}.
 *   <li>Recovery: {@code StoreReplay} reads the log once, {@code LogFold} reconstructs each group's
 *       log, and {@code HardStateRecovery} its term and vote. {@code GroupOpening} makes the result
 *       durable before the group responds to any message.
 *   <li>Snapshots: one {@code SnapshotStore} per group, and the other "Snapshot" classes.
 *   <li>Metadata files: {@code NodeIdentity}, {@code StoredIdentity}, {@code StoredSessions},
 *       {@code StartsFile} and {@code SmallFile}.
 *   <li>Disk access and errors: {@code Background}, {@code ClosableDisk} and the exceptions.
 * </ul>
 *
 * <h2>Terminology</h2>
 *
 * <ul>
 *   <li>The <em>slots</em> are two small files that hold a second copy of a group's term and vote,
 *       in addition to the log.
 *   <li>A <em>mark</em> is the metadata of a snapshot: the index and term of the last entry that it
 *       covers, and the membership at that entry.
 * </ul>
 *
 * <p>For other terms, see {@link io.quorate.raft.core} and {@link io.quorate.raft.transport}.
 */
@NullMarked
package io.quorate.raft.internal.storage;

import org.jspecify.annotations.NullMarked;
