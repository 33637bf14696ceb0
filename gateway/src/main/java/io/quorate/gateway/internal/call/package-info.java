/**
 * Turns client requests into upstream gRPC calls.
 *
 * <h2>Source map</h2>
 *
 * <p>Start with {@code Dispatcher}, which finds the method, and then {@code Relay}, which forwards
 * messages in both directions.
 *
 * <ul>
 *   <li>Routing: {@code RouteTable}, {@code Target}, {@code Backend}, {@code CallRules}, {@code
 *       Canary} and {@code SplitChannel}.
 *   <li>Admission and memory: {@code Admission}, {@code CallBuffers} and {@code RequestMemory}.
 *   <li>Client protocols: a {@code ClientProtocol} decodes the request and encodes the response.
 *       See {@code GrpcProtocol}, {@code GrpcWebProtocol} and {@code MessageFrames}.
 *   <li>HTTP/JSON: {@code JsonProtocol}, the other "Json" classes and {@code StreamForm}.
 *   <li>Headers: {@code HeaderTranslation}, {@code HeaderRules} and {@code ClientMetadata}.
 *   <li>Upstream calls: {@code EndpointCalls}, {@code ClientDeadline}, {@code CallTracers} and
 *       {@code UpstreamErrors}.
 * </ul>
 */
@NullMarked
package io.quorate.gateway.internal.call;

import org.jspecify.annotations.NullMarked;
