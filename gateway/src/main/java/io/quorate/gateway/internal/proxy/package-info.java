/**
 * The reverse proxy for plain HTTP upstreams. {@link io.quorate.gateway.internal.proxy.HttpRoutes}
 * matches a request and starts a {@code ProxyCall}, whose {@code Attempt}s borrow pooled HTTP/1.1
 * connections to the {@code Endpoint}s of an {@code Upstream}. A request and its connections share
 * one event loop. {@link io.quorate.gateway.internal.proxy.HttpUpstreams} keeps pools and policies
 * across reloads.
 */
@NullMarked
package io.quorate.gateway.internal.proxy;

import org.jspecify.annotations.NullMarked;
