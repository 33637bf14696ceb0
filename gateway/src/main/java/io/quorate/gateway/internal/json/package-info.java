/**
 * Transcoding between HTTP/JSON and protobuf. {@link
 * io.quorate.gateway.internal.json.RequestReader} builds a request message from path variables, a
 * query and a JSON body; {@link io.quorate.gateway.internal.json.ResponseWriter} converts a
 * response to JSON; {@link io.quorate.gateway.internal.json.JsonSplitter} splits a stream into
 * messages.
 *
 * <p>{@code JsonToWire} and {@code WireToJson} convert directly between the two byte formats,
 * without message objects, using a {@code MessageTable} for each type.
 */
@NullMarked
package io.quorate.gateway.internal.json;

import org.jspecify.annotations.NullMarked;
