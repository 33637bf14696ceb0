/**
 * Turns client requests into upstream gRPC calls. {@link
 * io.quorate.gateway.internal.call.Dispatcher} finds the method, {@link
 * io.quorate.gateway.internal.call.Relay} forwards messages in both directions, and a {@link
 * io.quorate.gateway.internal.call.ClientProtocol} decodes the request and encodes the response.
 */
@NullMarked
package io.quorate.gateway.internal.call;

import org.jspecify.annotations.NullMarked;
