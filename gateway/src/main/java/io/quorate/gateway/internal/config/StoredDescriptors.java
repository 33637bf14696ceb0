package io.quorate.gateway.internal.config;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The descriptor sets in files and in the registry, for one revision of the routes. Each is read
 * once, however many services name it. Not thread-safe.
 */
final class StoredDescriptors {
  private final Upstreams upstreams;
  private final Optional<RegistryAccess> etcd;
  private final DescriptorCache cache;

  /** The sets by file name or registry address. */
  private final Map<String, DescriptorFiles> sets = new HashMap<>();

  /** The entries of each configuration, which the registry returns only as a whole. */
  private final Map<String, Map<String, String>> configurations = new HashMap<>();

  private final Map<String, IOException> unreadableEntries = new HashMap<>();

  StoredDescriptors(Upstreams upstreams, Optional<RegistryAccess> etcd, DescriptorCache cache) {
    this.upstreams = upstreams;
    this.etcd = etcd;
    this.cache = cache;
  }

  /**
   * Returns the set in a file.
   *
   * @throws IllegalArgumentException if the file is not a descriptor set
   */
  DescriptorFiles inFile(Path file) throws IOException {
    DescriptorFiles set = sets.get(file.toString());
    if (set == null) {
      set = DescriptorFiles.ofSet(Files.readAllBytes(file), cache);
      sets.put(file.toString(), set);
    }
    return set;
  }

  /**
   * Returns the set in a base64-encoded configuration entry.
   *
   * @param place {@code registry:///CONFIGURATION/ENTRY}
   * @throws IOException if the registry does not respond, or the entry is missing or invalid
   */
  DescriptorFiles inRegistry(String place) throws IOException, InterruptedException {
    DescriptorFiles set = sets.get(place);
    if (set == null && !unreadableEntries.containsKey(place)) {
      try {
        set = DescriptorFiles.ofSet(Base64.getMimeDecoder().decode(entry(place)), cache);
        sets.put(place, set);
      } catch (IOException | IllegalArgumentException e) {
        unreadableEntries.put(place, new IOException(e.getMessage(), e));
      }
    }
    if (set == null) {
      throw requireNonNull(unreadableEntries.get(place));
    }
    return set;
  }

  private String entry(String place) throws IOException, InterruptedException {
    String[] names =
        place.substring(GatewayFile.REGISTRY.length()).replaceFirst("^/+", "").split("/", 2);
    Map<String, String> entries = configurations.get(names[0]);
    if (entries == null) {
      entries = upstreams.configuration(etcd.orElseThrow(), names[0], place);
      configurations.put(names[0], entries);
    }
    String entry = entries.get(names[names.length - 1]);
    if (entry == null) {
      throw new IOException(place + ": no such entry");
    }
    return entry;
  }
}
