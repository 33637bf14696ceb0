package io.quorate.registry;

import io.quorate.core.tx.codec.Codec;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * Parses and validates the entries of a configuration, and returns them as one typed value.
 *
 * @param <T> the type of the value; immutable
 */
@FunctionalInterface
public interface ConfigReader<T> {

  /**
   * Converts a consistent snapshot of the entries.
   *
   * @throws Exception if the entries are invalid. The view reports its message and keeps the last
   *     valid value
   */
  T read(Map<String, String> entries) throws Exception;

  /** Returns a reader that decodes one required entry. */
  static <T> ConfigReader<T> entry(String name, Codec<T> codec) {
    return entries -> {
      String text = entries.get(name);
      if (text == null) {
        throw new IllegalArgumentException(
            "%s: missing; add this entry to the configuration".formatted(name));
      }
      return codec.decode(text.getBytes(StandardCharsets.UTF_8));
    };
  }

  /**
   * Returns a reader for one required entry that holds a whole YAML or properties document.
   *
   * @param reader receives the flattened entries of that document
   */
  static <T> ConfigReader<T> document(String name, ConfigFormat format, ConfigReader<T> reader) {
    ConfigReader<String> text = entry(name, Codec.string());
    return entries -> reader.read(format.parse(text.read(entries), name));
  }
}
