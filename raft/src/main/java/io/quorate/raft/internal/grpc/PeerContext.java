package io.quorate.raft.internal.grpc;

import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.quorate.raft.transport.Receiver;
import io.quorate.raft.transport.grpc.GrpcTransportConfig;
import io.quorate.raft.transport.grpc.PeerAddress;

/**
 * The shared context of all connections to one node.
 *
 * @param node the node's id
 * @param address the address on which it listens
 * @param loop the event loop that serves the connections
 */
public record PeerContext(
    GrpcTransportConfig config,
    Net net,
    Handshake handshake,
    Receiver receiver,
    long node,
    PeerAddress address,
    EventLoop loop) {}
