package io.quorate.registry;

import io.grpc.Status;
import java.util.Optional;
import java.util.stream.Stream;

/** etcd's limit for the size of a request. */
final class RequestLimit {
  /** etcd's default limit, less a reserve for the other operations and the header. */
  static final int BYTES_MAX = (3 << 19) - (16 << 10);

  private RequestLimit() {}

  /** Throws an {@link IllegalArgumentException} if a size exceeds its limit. */
  static void require(String field, long bytes, long bytesMax) {
    if (bytes > bytesMax) {
      throw new IllegalArgumentException(
          "%s: %d bytes (expected: at most %d)".formatted(field, bytes, bytesMax));
    }
  }

  /**
   * Returns the error for the caller if etcd, whose limit may be lower than the default, has
   * refused a request for its size. The messages are those of etcd, grpc-go and grpc-java.
   */
  static Optional<IllegalArgumentException> refusal(String field, long bytes, Throwable failed) {
    String message = String.valueOf(Status.fromThrowable(failed).getDescription());
    return Stream.of("request is too large", "message larger than max", "exceeds maximum size")
        .filter(message::contains)
        .findFirst()
        .map(found ->
            new IllegalArgumentException(
                "%s: %d bytes (expected: less than etcd's --max-request-bytes)"
                    .formatted(field, bytes),
                failed));
  }
}
