package io.quorate.gateway.internal.http;

import java.time.Duration;

/**
 * What clients may use.
 *
 * @param headerBytes the largest headers of a request
 * @param streams the most requests at a time on a connection of HTTP/2
 * @param windowBytes how much of each body waits in memory at most
 * @param idle how long a connection stays open without a request, and with a response of which the
 *     client reads nothing
 * @param messageBytes the largest message
 * @param memoryBytes what the large request messages of all clients hold together
 */
public record HttpLimits(
    int headerBytes,
    int streams,
    int windowBytes,
    Duration idle,
    int messageBytes,
    long memoryBytes) {
  /**
   * 16 KiB of headers, 100 streams, 64 KiB of each body, a minute, 4 MiB, an eighth of the heap.
   */
  public static HttpLimits defaults() {
    return new HttpLimits(
        16 << 10,
        100,
        64 << 10,
        Duration.ofMinutes(1),
        4 << 20,
        Runtime.getRuntime().maxMemory() / 8);
  }
}
