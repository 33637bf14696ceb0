/**
 * Durable storage of a node's groups. A {@link io.quorate.raft.internal.storage.RaftStore} owns the
 * log that all groups share. Each group uses it through its {@link
 * io.quorate.raft.internal.storage.GroupStore}, which carries out the writes of {@link
 * io.quorate.raft.core.Effects} and reports when they are durable. Each group has a {@link
 * io.quorate.raft.internal.storage.SnapshotStore} for its snapshots.
 *
 * <p>Recovery reads the log once ({@code StoreReplay}), reconstructs each group's log ({@code
 * LogFold}) and its term and vote ({@code HardStateRecovery}), and makes the result durable before
 * the group responds to any message.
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
