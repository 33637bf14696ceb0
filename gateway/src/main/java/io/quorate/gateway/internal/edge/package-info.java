/**
 * Handlers that apply to every request before it is routed: trusted proxies, request ids, the
 * access log with metrics and spans, compression and CORS. {@link
 * io.quorate.gateway.internal.edge.Edge} chains them.
 */
@NullMarked
package io.quorate.gateway.internal.edge;

import org.jspecify.annotations.NullMarked;
