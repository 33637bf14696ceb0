/**
 * Binary formats of what nodes store and send. {@link io.quorate.raft.internal.codec.BatchCodec}
 * frames an entry batch by a fixed header in front of the payload's own bytes, which are never
 * copied; {@link io.quorate.raft.internal.codec.MembershipCodec} writes a configuration; {@link
 * io.quorate.raft.internal.codec.CommandList} packs many commands into one payload; {@link
 * io.quorate.raft.internal.codec.MessageCodec} writes the messages between nodes. Invalid bytes are
 * refused with a {@link io.quorate.raft.internal.codec.CodecException} before anything is allocated
 * for them.
 *
 * <p>For terminology, see {@link io.quorate.raft.core}.
 */
@NullMarked
package io.quorate.raft.internal.codec;

import org.jspecify.annotations.NullMarked;
