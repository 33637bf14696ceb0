/**
 * An API gateway for gRPC and HTTP services. {@link io.quorate.gateway.Gateway} starts one, from a
 * configuration file or a builder.
 */
@NullMarked
package io.quorate.gateway;

import org.jspecify.annotations.NullMarked;
