/**
 * File-based configuration and hot reload. {@link io.quorate.gateway.internal.config.GatewayFile}
 * parses the YAML file, {@link io.quorate.gateway.internal.config.LiveRoutes} builds the routes
 * from it, and {@link io.quorate.gateway.internal.config.Upstreams} owns their gRPC channels.
 */
@NullMarked
package io.quorate.gateway.internal.config;

import org.jspecify.annotations.NullMarked;
