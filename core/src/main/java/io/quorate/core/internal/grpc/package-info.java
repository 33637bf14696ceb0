/**
 * The preparation of gRPC for the modules that open channels. Not API: it may change in any
 * release.
 */
@NullMarked
package io.quorate.core.internal.grpc;

import org.jspecify.annotations.NullMarked;
