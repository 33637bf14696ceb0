/**
 * The server for HTTP/1.1 and HTTP/2 on one port. {@link
 * io.quorate.gateway.internal.http.HttpServer} represents each request as a protocol-independent
 * {@link io.quorate.gateway.internal.http.Exchange}.
 */
@NullMarked
package io.quorate.gateway.internal.http;

import org.jspecify.annotations.NullMarked;
