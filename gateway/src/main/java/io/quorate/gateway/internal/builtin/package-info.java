/**
 * The gRPC services that the gateway implements itself: health checking and server reflection. They
 * are routed like any other service, to a channel that never leaves the process.
 */
@NullMarked
package io.quorate.gateway.internal.builtin;

import org.jspecify.annotations.NullMarked;
