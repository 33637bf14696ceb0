package io.quorate.gateway.internal.http;

import java.time.Duration;

/**
 * The limits for clients.
 *
 * @param headerBytes the maximum size of a request's headers
 * @param streams the maximum number of concurrent requests on an HTTP/2 connection
 * @param bufferBytes the size of the {@link BufferBudget}
 * @param idle how long a connection stays open without a request, or with a response that the
 *     client does not read
 * @param messageBytes the maximum size of a message
 * @param memoryBytes the memory for the large request messages of all clients together
 * @param connections the maximum number of open connections of all clients together
 */
public record HttpLimits(
    int headerBytes,
    int streams,
    long bufferBytes,
    Duration idle,
    int messageBytes,
    long memoryBytes,
    int connections) {
  /**
   * Returns the defaults: 16 KiB of headers, 100 streams, half of the direct memory, a minute, 4
   * MiB, an eighth of the heap, and any number of connections.
   */
  public static HttpLimits defaults() {
    return new HttpLimits(
        16 << 10,
        100,
        BufferBudget.defaultBytes(),
        Duration.ofMinutes(1),
        4 << 20,
        Runtime.getRuntime().maxMemory() / 8,
        Integer.MAX_VALUE);
  }
}
