/**
 * The connections, streams and frames of the gRPC transport.
 *
 * <pre>
 *   send ─▶ Peer ─▶ PeerStream ─▶ FrameWriter ═══ gRPC ═══▶ FrameReader ─▶ InboundStream ─▶ receive
 * </pre>
 *
 * <h2>Source map</h2>
 *
 * <p>Start with {@code Wire}, which defines the gRPC methods, and then {@code Peer} for sending and
 * {@code Inbound} for receiving.
 *
 * <ul>
 *   <li>Raft messages: the classes in the diagram, with {@code KeepAlive} to detect dead
 *       connections.
 *   <li>Requests and responses: {@code Calls}, {@code OutboundCall}, {@code InboundCall}, {@code
 *       BatchWire}, {@code SendTracer} and {@code TraceMetadata}.
 *   <li>Snapshot transfers: {@code SnapshotUpload}, {@code SnapshotDownload}, {@code SnapshotWire},
 *       {@code Downloads} and {@code TokenBucket}.
 *   <li>Peer identity and TLS: {@code Handshake}, {@code Lineage}, {@code TlsContexts}, {@code
 *       NodeTrust}, and {@code ReloadedPem} for certificate rotation.
 *   <li>The operator service: {@code OperatorPort} and {@code OperatorCalls}.
 *   <li>Threads and sockets: {@code Net}, {@code Sockets} and {@code SerialExecutor}.
 * </ul>
 */
@NullMarked
package io.quorate.raft.internal.grpc;

import org.jspecify.annotations.NullMarked;
