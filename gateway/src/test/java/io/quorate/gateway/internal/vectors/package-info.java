/** Support for running the test vectors of other transcoders against the gateway. */
@NullMarked
package io.quorate.gateway.internal.vectors;

import org.jspecify.annotations.NullMarked;
