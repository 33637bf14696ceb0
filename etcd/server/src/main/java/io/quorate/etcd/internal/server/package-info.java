/**
 * The client-facing server: etcd's gRPC services and HTTP endpoints, which translate requests into
 * proposals and reads on the Raft group.
 *
 * <h2>Source map</h2>
 *
 * <p>Start with {@code EtcdMember}, which joins a Raft node to an {@code EtcdServer}, and follow a
 * request through {@code KvService}.
 *
 * <ul>
 *   <li>gRPC services: one "Service" class each, such as {@code WatchService} and {@code
 *       LeaseService}, which share {@code Calls}. Locks and elections use {@code LockQueue} and
 *       {@code Signal}.
 *   <li>Connections and HTTP: {@code ClientPort}, {@code HttpConnection}, {@code JsonGateway} and
 *       {@code StatusPages}.
 *   <li>Admission of calls: {@code RecoveryHold}, {@code Gate}, {@code LeaderRequirement} and
 *       {@code SpaceGuard}.
 *   <li>Replication: {@code ServerGroup}, implemented by {@code RaftGroup} and {@code LocalGroup}.
 *   <li>Membership: {@code MemberTable} and {@code MemberChanges}.
 *   <li>Backup and restore: {@code SnapshotCall}, {@code SnapshotFormat} and {@code Restoration}.
 * </ul>
 */
@NullMarked
package io.quorate.etcd.internal.server;

import org.jspecify.annotations.NullMarked;
