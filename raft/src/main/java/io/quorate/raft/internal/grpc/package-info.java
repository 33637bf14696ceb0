/**
 * The connections, streams and frames of the gRPC transport.
 *
 * <pre>
 *   send ─▶ Peer ─▶ PeerStream ─▶ FrameWriter ═══ gRPC ═══▶ FrameReader ─▶ InboundStream ─▶ receive
 * </pre>
 */
@NullMarked
package io.quorate.raft.internal.grpc;

import org.jspecify.annotations.NullMarked;
