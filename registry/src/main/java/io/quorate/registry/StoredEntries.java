package io.quorate.registry;

import io.quorate.etcd.api.KeyValue;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The entries of a configuration as etcd stores them. Other programs may have written bytes that
 * are not UTF-8.
 *
 * @param prefixBytes the length of the part of each key that precedes the entry's name
 */
record StoredEntries(int prefixBytes, List<KeyValue> keys) {
  private static final String REPLACEMENT = "\uFFFD";

  /** The number of invalid entries that an error names. */
  private static final int NAMES_MAX = 20;

  /**
   * Returns the entries, sorted by name.
   *
   * @throws IllegalStateException if a name or a value is not UTF-8
   */
  Map<String, String> decode() {
    Map<String, String> entries = decodeLeniently();
    requireRepairedIn(entries);
    return entries;
  }

  /** Returns the entries with U+FFFD for invalid bytes, so that a change can replace those. */
  Map<String, String> decodeLeniently() {
    Map<String, String> entries = new TreeMap<>();
    keys.forEach(each -> entries.put(name(each), each.getValue().toStringUtf8()));
    return entries;
  }

  /** Throws an {@link IllegalStateException} unless each invalid entry is replaced or removed. */
  void requireRepairedIn(Map<String, String> entries) {
    for (KeyValue each : keys) {
      String value = isValid(each) ? null : entries.get(name(each));
      if (value != null && (name(each) + value).contains(REPLACEMENT)) {
        throw notUtf8();
      }
    }
  }

  /** Lists the invalid entries, including those that a rejected change would have repaired. */
  private IllegalStateException notUtf8() {
    List<String> names = keys.stream().filter(each -> !isValid(each)).map(this::name).toList();
    String listed = String.join(", ", names.subList(0, Math.min(names.size(), NAMES_MAX)));
    String remedy =
        names.size() == 1
            ? "write the entry again as UTF-8, or delete it"
            : "replace or delete all %d such entries in one change, or load a file"
                .formatted(names.size());
    return new IllegalStateException(
        listed.replace(REPLACEMENT, "?") + ": not valid UTF-8 in etcd; " + remedy);
  }

  boolean areValid() {
    return keys.stream().allMatch(this::isValid);
  }

  private boolean isValid(KeyValue entry) {
    return entry.getKey().substring(prefixBytes).isValidUtf8() && entry.getValue().isValidUtf8();
  }

  String name(KeyValue entry) {
    return entry.getKey().substring(prefixBytes).toStringUtf8();
  }
}
