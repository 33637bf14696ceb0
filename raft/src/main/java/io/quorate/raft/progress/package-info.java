/**
 * The leader's view of each follower. {@link io.quorate.raft.progress.Progress} determines what to
 * send next, and tracks the messages in flight for flow control.
 *
 * <p>For terminology, see {@link io.quorate.raft.core}.
 */
@NullMarked
package io.quorate.raft.progress;

import org.jspecify.annotations.NullMarked;
