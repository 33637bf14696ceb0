/** The HTTP representation of gRPC status codes, status messages and timeouts. */
@NullMarked
package io.quorate.gateway.internal.status;

import org.jspecify.annotations.NullMarked;
