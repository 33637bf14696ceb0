/**
 * The network layer between nodes. A {@link io.quorate.raft.transport.Transport} sends the
 * messages, snapshots and calls of all groups of a node, and delivers incoming ones to a {@link
 * io.quorate.raft.transport.Receiver}. Heartbeats and votes are sent separately from entries, so
 * that neither delays the other.
 *
 * <p>A <em>stamp</em> encodes a group's random identity which, like a cluster id, distinguishes
 * unrelated groups that have the same group id. Messages carry their sender's stamp, so that those
 * from an unrelated group can be rejected.
 *
 * <p>For other terms, see {@link io.quorate.raft.core}.
 */
@NullMarked
package io.quorate.raft.transport;

import org.jspecify.annotations.NullMarked;
