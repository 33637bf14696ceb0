package io.quorate.registry;

import static java.util.Objects.requireNonNull;

import io.quorate.core.tx.codec.Codec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that caches data from etcd, for a start during an outage. It is replaced atomically, and
 * on POSIX systems only its owner can read it, because configuration may contain secrets. A failure
 * to read or write it is logged and otherwise ignored.
 *
 * <p>A file holds up to about 16 MiB, and is replaced after an fsync. If a service or configuration
 * is found empty, rather than seen to be deleted, etcd may have lost its data, so the file is kept
 * until the next change. A cached configuration from another namespace is ignored.
 *
 * @param <T> the contents
 */
final class CacheFile<T> {
  private static final Logger log = LoggerFactory.getLogger(CacheFile.class);

  private final Path file;
  private final Codec<T> codec;

  CacheFile(Path file, Codec<T> codec) {
    this.file = file.toAbsolutePath();
    this.codec = codec;
  }

  /** Returns the contents; empty if the file is missing or unreadable. */
  Optional<T> read() {
    try {
      if (!Files.exists(file)) {
        return Optional.empty();
      }
      if (Files.size(file) > Codec.BYTES_MAX) {
        throw new IOException("larger than %d bytes".formatted(Codec.BYTES_MAX));
      }
      return Optional.of(codec.decode(Files.readAllBytes(file)));
    } catch (IOException | RuntimeException unreadable) {
      log.warn("registry.file.unreadable file={} why={}", file, unreadable.toString());
      return Optional.empty();
    }
  }

  /** Replaces the contents. Blocks until they are on disk. */
  void write(T contents) {
    try {
      ByteBuffer bytes = ByteBuffer.wrap(codec.encode(contents));
      Path directory = Files.createDirectories(requireNonNull(file.getParent()));
      // A temporary file is created with mode 0600, and its name is unique among processes.
      Path part = Files.createTempFile(directory, null, ".part");
      try {
        try (FileChannel channel = FileChannel.open(part, StandardOpenOption.WRITE)) {
          while (bytes.hasRemaining()) {
            channel.write(bytes);
          }
          channel.force(false);
        }
        Files.move(part, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
      } finally {
        Files.deleteIfExists(part);
      }
    } catch (IOException | RuntimeException failed) {
      log.warn("registry.file.not_written file={} why={}", file, failed.toString());
    }
  }
}
