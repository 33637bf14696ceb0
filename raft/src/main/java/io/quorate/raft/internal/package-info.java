/**
 * How a server runs its replicas: event loops ({@link io.quorate.raft.internal.EventLoop}) with a
 * thread each, a {@link io.quorate.raft.internal.GroupRunner} for each group, and the answers to
 * forwarded proposals.
 */
@NullMarked
package io.quorate.raft.internal;

import org.jspecify.annotations.NullMarked;
