/**
 * The Raft protocol as a deterministic state machine. {@link io.quorate.raft.core.RaftCore} takes
 * an {@link io.quorate.raft.core.Input} and the current time, and emits {@link
 * io.quorate.raft.core.Effects}. It has no clock, thread, disk or socket, and its random generator
 * is a parameter, so the same inputs produce the same effects in production and in a simulation.
 *
 * <p>Inputs are not the only way to change the core. Other methods deliver the start handshake,
 * compact the log, discard the traces of elections, and report what the runtime knows of the disk,
 * the state machine, snapshots and rival histories. A replay must repeat those calls too.
 *
 * <p>A vote or an acknowledgement must not be sent before the write that it depends on is durable.
 * The core itself holds such messages back until {@link io.quorate.raft.core.Input.Persisted}
 * reports the write, so a runtime cannot send them too early.
 *
 * <p>Sources: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (2014);
 * Ongaro, "Consensus: Bridging Theory and Practice" (2014), whose sections are cited where they
 * apply.
 *
 * <h2>The method for each rule</h2>
 *
 * <ul>
 *   <li>Adopt a higher term: {@code RaftCore.onHigherTerm}, which calls {@code becomeFollower}.
 *       Pre-vote requests and grants are exempt, because their term has not begun. So are vote
 *       requests while a leader is active, except in a leadership transfer.
 *   <li>Reject a message of an older term: {@code RaftCore.receive} passes it to {@code
 *       onStaleTerm}.
 *   <li>Run a pre-vote on a timeout: {@code RaftCore.tick} calls {@code Elections.preCampaign}, and
 *       {@code Elections.onReply} counts the grants.
 *   <li>Start a term, vote for oneself and request votes: {@code Elections.campaign}.
 *   <li>Grant a vote: {@code Elections.onRequestVote}.
 *   <li>Become leader on a quorum: {@code Elections.decide}, then {@code RaftCore.becomeLeader}.
 *   <li>Append an empty entry: the constructor of {@code Leader} appends {@code NewTerm}. The first
 *       leader of a group appends the members instead.
 *   <li>Append and send a command: {@code Leader.propose}, then {@code Leader.replicate}, which
 *       does not wait for the fsync that {@code CoreState.append} has started.
 *   <li>Reject an append, or acknowledge it and advance the commit index: {@code
 *       Follower.onAppend}.
 *   <li>Delete conflicting entries and append: {@code Follower.appendBatches}.
 *   <li>Fsync before requesting votes, granting one or acknowledging: {@code
 *       CoreState.sendDurably}, which delegates to {@code Writes.sendDurably}.
 *   <li>Commit on a quorum: {@code Leader.advanceCommit}.
 *   <li>Apply committed, fsynced entries in order: {@code CoreState.advanceApply} sets the limit,
 *       and {@code Applier.applyAll} passes the entries to the state machine one at a time.
 * </ul>
 *
 * <h2>Terminology</h2>
 *
 * <ul>
 *   <li>A <em>start</em> is one launch of a node's process. It is identified by a unique <em>boot
 *       number</em>, which changes with each restart.
 *   <li>In the <em>start handshake</em>, a node announces each start to its peers, which record its
 *       boot number. If the node's own disk has no record of a start that a peer has recorded, the
 *       node has lost data: its disk was wiped or restored from an older copy.
 *   <li>The <em>start history</em> ({@code Starts}) holds the boot numbers that a node has stored
 *       for this purpose: its own and those of its peers.
 *   <li>The leader <em>readmits</em> a voter that has lost data by demoting it to learner, and
 *       promoting it again once it has caught up.
 *   <li>A node's <em>non-voter index</em> is a committed log index at which it was not a voter; its
 *       votes and acknowledgements from before that index are obsolete.
 *   <li>A node is <em>in doubt</em> while its log may lack entries that it has acknowledged, for
 *       example after corruption. It does not vote until a leader has repaired the log.
 *   <li>A <em>turn</em> is one iteration of the event loop, which handles the queued inputs
 *       together.
 * </ul>
 */
@NullMarked
package io.quorate.raft.core;

import org.jspecify.annotations.NullMarked;
