/**
 * Vert.x as a gateway: {@link io.quorate.benchmarks.peers.vertx.VertxGateway} takes JSON and calls
 * a gRPC service.
 */
@NullMarked
package io.quorate.benchmarks.peers.vertx;

import org.jspecify.annotations.NullMarked;
