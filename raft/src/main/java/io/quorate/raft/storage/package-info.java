/**
 * Durable storage of a node's groups. A {@link io.quorate.raft.storage.RaftStore} owns the log that
 * all groups share. Each group uses it through its {@link io.quorate.raft.storage.GroupStore},
 * which carries out the writes of {@link io.quorate.raft.core.Effects} and reports when they are
 * durable. Term and vote are stored twice, in the log and in two small slot files. Each group has a
 * {@link io.quorate.raft.storage.SnapshotStore} for its snapshots.
 *
 * <p>Recovery reads the log once ({@code StoreReplay}), reconstructs each group's log ({@code
 * LogFold}) and its term and vote ({@code HardStateRecovery}), and makes the result durable before
 * the group responds to any message.
 */
@NullMarked
package io.quorate.raft.storage;

import org.jspecify.annotations.NullMarked;
