/**
 * Remote participants over HTTP. {@link io.quorate.core.tx.remote.http.HttpParticipant} is the
 * client. {@link io.quorate.core.tx.remote.http.TxHttp} provides handlers for the JDK's built-in
 * HTTP server that serve a participant, transaction status inquiries, the operator API and the web
 * console ({@link io.quorate.core.tx.remote.http.TxConsole}). Both sides follow the protocol
 * described in {@code tx.remote}, so either can be replaced by any other implementation of it.
 *
 * <p>For terminology, see {@link io.quorate.core.tx}.
 */
@NullMarked
package io.quorate.core.tx.remote.http;

import org.jspecify.annotations.NullMarked;
