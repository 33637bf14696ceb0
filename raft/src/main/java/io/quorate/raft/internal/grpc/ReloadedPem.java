package io.quorate.raft.internal.grpc;

import io.quorate.core.internal.Pem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A value that is parsed from PEM files and reloaded when they change. If the files are unreadable
 * or invalid, for example in the middle of a certificate rotation, the last valid value is
 * returned. Thread-safe.
 */
final class ReloadedPem<T> {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadedPem.class);

  /** Parses the contents of the files, which are passed in the order of their paths. */
  interface Parser<T> {
    T parse(List<? extends InputStream> files) throws IOException, GeneralSecurityException;
  }

  private final List<Path> files;
  private final Parser<T> parser;
  private final Object lock = new Object();

  /**
   * The contents that were last read. Changes are detected by content, because a replaced file or
   * symbolic link can have the same modification time and size.
   */
  private List<String> texts;

  private T value;
  private String failure = "";

  ReloadedPem(List<Path> files, Parser<T> parser) throws IOException, GeneralSecurityException {
    this.files = files;
    this.parser = parser;
    texts = read();
    value = parse(texts);
  }

  T get() {
    synchronized (lock) {
      try {
        List<String> now = read();
        if (!now.equals(texts)) {
          texts = now;
          failure = "";
          value = parse(now);
          LOG.info("tls.reloaded files={}", files);
        }
        return value;
      } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
        if (!failure.equals(e.toString())) {
          failure = e.toString();
          LOG.warn(
              "tls.reload.failed files={} cause={}; their previous contents stay in use",
              files,
              failure);
        }
        return value;
      }
    }
  }

  private List<String> read() throws IOException {
    List<String> all = new ArrayList<>();
    for (Path file : files) {
      all.add(Pem.read(file));
    }
    return all;
  }

  private T parse(List<String> all) throws IOException, GeneralSecurityException {
    for (String text : all) {
      if (text.lastIndexOf("-----BEGIN") > text.lastIndexOf("-----END")) {
        throw new IOException("a file ends within a PEM block");
      }
    }
    return parser.parse(
        all.stream()
            .map(text -> new ByteArrayInputStream(text.getBytes(StandardCharsets.ISO_8859_1)))
            .toList());
  }
}
