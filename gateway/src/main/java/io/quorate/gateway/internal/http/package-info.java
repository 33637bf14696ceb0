/**
 * The server for HTTP/1.1 and HTTP/2 on one port.
 *
 * <h2>Source map</h2>
 *
 * <p>Start with {@code HttpServer}, which represents each request as a protocol-independent {@code
 * Exchange} with a {@code Response}.
 *
 * <ul>
 *   <li>Connections: {@code Sockets}, {@code AcceptBatches}, {@code ProtocolSelector}, {@code
 *       Shutdown} and {@code Drain}.
 *   <li>HTTP/1.1: {@code Http1Handler}, the other "Http1" classes and {@code RequestDecoder}.
 *   <li>HTTP/2: {@code Http2Handler}, {@code Http2Exchange}, {@code ReceiveWindow}, {@code
 *       ResetBudget} and {@code SmallResponse}.
 *   <li>TLS: {@code ServerTls}, {@code ClientTls}, {@code TlsFiles} and {@code TlsIdentity}.
 *   <li>Headers: {@code Head}, {@code HeaderEdits}, {@code ProxyHeaders} and {@code HttpDate}.
 *   <li>Limits and timeouts: {@code HttpLimits}, {@code Violation}, {@code IdleTracker}, {@code
 *       IdleTimer} and {@code Linger}.
 *   <li>Memory and back-pressure: {@code BufferBudget}, {@code BudgetQueue}, {@code WriteQueue},
 *       {@code ReadSizes}, {@code PausedReads} and {@code FrameCopies}.
 *   <li>Efficient writes: {@code WriteCoalescer}, {@code TurnFlush} and {@code SmallHeapAllocator}.
 *   <li>Metrics and logging: {@code RequestLabels} and {@code LogThrottle}.
 * </ul>
 */
@NullMarked
package io.quorate.gateway.internal.http;

import org.jspecify.annotations.NullMarked;
