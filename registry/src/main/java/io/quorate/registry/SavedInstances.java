package io.quorate.registry;

import io.quorate.core.tx.codec.Codec;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;

/**
 * The contents of the file that caches the instances of a service.
 *
 * @param at when they were written
 * @param instances by id
 */
record SavedInstances(Instant at, Map<String, StoredInstance> instances) {
  private static final Codec<SavedInstances> JSON = Codec.json(SavedInstances.class);

  static CacheFile<SavedInstances> file(Path directory, String viewName) {
    return new CacheFile<>(directory.resolve(viewName + ".json"), JSON);
  }
}
