/**
 * A transport over gRPC, without generated code. A {@link
 * io.quorate.raft.transport.grpc.GrpcTransport} is created from a {@link
 * io.quorate.raft.transport.grpc.GrpcTransportConfig}, which has the {@link
 * io.quorate.raft.transport.grpc.PeerAddress addresses} of the other nodes and, in {@link
 * io.quorate.raft.transport.grpc.GrpcTls}, the certificates that authenticate them. A {@link
 * io.quorate.raft.transport.grpc.PeerRefusal} is the reason why a node refuses a connection.
 *
 * <p>For terminology, see {@link io.quorate.raft.core} and {@link io.quorate.raft.transport}.
 */
@NullMarked
package io.quorate.raft.transport.grpc;

import org.jspecify.annotations.NullMarked;
