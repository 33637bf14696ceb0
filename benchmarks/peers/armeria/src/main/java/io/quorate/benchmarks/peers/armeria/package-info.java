/**
 * Armeria as a gateway: {@link io.quorate.benchmarks.peers.armeria.ArmeriaGateway} takes JSON and
 * calls a gRPC service.
 */
@NullMarked
package io.quorate.benchmarks.peers.armeria;

import org.jspecify.annotations.NullMarked;
