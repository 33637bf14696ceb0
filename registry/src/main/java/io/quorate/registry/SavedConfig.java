package io.quorate.registry;

import io.quorate.core.tx.codec.Codec;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;

/**
 * The contents of the file that caches the last valid entries of a configuration.
 *
 * @param version the version of the file format
 * @param prefix the key prefix, stored so that a file from another namespace is not used
 * @param at when the entries were written to the file
 * @param revision etcd's revision of the entries
 */
record SavedConfig(
    int version, String prefix, Instant at, long revision, Map<String, String> entries) {
  static final int VERSION = 1;
  private static final Codec<SavedConfig> JSON = Codec.json(SavedConfig.class);

  SavedConfig {
    if (version != VERSION) {
      throw new IllegalArgumentException("version: %d (expected: %d)".formatted(version, VERSION));
    }
  }

  static CacheFile<SavedConfig> file(Path directory, String name) {
    return new CacheFile<>(directory.resolve("config").resolve(name + ".json"), JSON);
  }
}
