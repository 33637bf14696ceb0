/**
 * One node of one group: a {@link io.quorate.raft.internal.replica.Replica} drives the consensus
 * core, writes its log to a {@link io.quorate.raft.internal.replica.ReplicaStore} and its snapshots
 * to a {@link io.quorate.raft.internal.replica.SnapshotVault}, sends its messages through a
 * transport, and applies commands to the state machine. It starts no threads: the server, or a
 * simulator, provides the executors ({@link io.quorate.raft.internal.replica.Lanes}).
 *
 * <p>For terminology, see {@link io.quorate.raft.core} and {@link
 * io.quorate.raft.internal.storage}.
 */
@NullMarked
package io.quorate.raft.internal.replica;

import org.jspecify.annotations.NullMarked;
