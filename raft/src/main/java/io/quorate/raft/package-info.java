/**
 * Raft consensus: replicates an application's state machine across a group of nodes. The entry
 * point is {@link io.quorate.raft.RaftServer}.
 *
 * <ol>
 *   <li>Implement a {@link io.quorate.raft.StateMachine}, which holds the replicated state.
 *   <li>Open one {@link io.quorate.raft.RaftServer} per process, with a {@link
 *       io.quorate.raft.ServerConfig} and a {@link io.quorate.raft.transport.Transport}. The server
 *       owns the log, the threads and the connections.
 *   <li>{@link io.quorate.raft.RaftServer#join Join} a group, and use the returned {@link
 *       io.quorate.raft.RaftNode} to propose commands, read the state and change the membership.
 *       Operations fail with a {@link io.quorate.raft.RaftException}, whose type indicates whether
 *       they took effect.
 * </ol>
 *
 * <p>{@link io.quorate.raft.MemoryCeiling} computes the maximum memory use of a configuration. The
 * command {@code quorate raft recover} recovers a group that has lost its quorum, and {@code
 * quorate raft restore} creates one from a backup.
 *
 * <p>For terminology, see {@link io.quorate.raft.core} and {@link io.quorate.raft.transport}.
 */
@NullMarked
package io.quorate.raft;

import org.jspecify.annotations.NullMarked;
