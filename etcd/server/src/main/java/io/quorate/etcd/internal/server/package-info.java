/**
 * The client-facing server: etcd's gRPC services and HTTP endpoints, which translate requests into
 * proposals and reads on the Raft group.
 */
@NullMarked
package io.quorate.etcd.internal.server;

import org.jspecify.annotations.NullMarked;
