/**
 * The connections to gRPC services. {@code EndpointBalancer} wraps gRPC's load balancing, and gives
 * each endpoint a {@code ConnectionPool}; a {@code ServiceConnection} observes each socket.
 */
@NullMarked
package io.quorate.gateway.internal.balance;

import org.jspecify.annotations.NullMarked;
