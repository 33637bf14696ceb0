/**
 * The runtime of a server: single-threaded {@link io.quorate.raft.internal.EventLoop event loops},
 * a {@link io.quorate.raft.internal.GroupRunner} for each group, and the encoding of responses to
 * forwarded proposals.
 *
 * <p>For terminology, see {@link io.quorate.raft.core} and {@link io.quorate.raft.transport}.
 */
@NullMarked
package io.quorate.raft.internal;

import org.jspecify.annotations.NullMarked;
