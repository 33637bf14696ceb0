package io.quorate.core.tx.codec;

import static java.util.Objects.requireNonNull;

import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;

/**
 * Creates codecs from a Jackson 3 mapper, for POJOs and generic types. The application supplies
 * {@code tools.jackson.core:jackson-databind}; for Jackson 2, use {@link Jackson2Codecs}.
 *
 * <p>The codecs follow the mapper's configuration, except that they reject trailing text and ignore
 * unknown properties, so that a release can read the payloads of a newer one. Two payloads are
 * {@linkplain Codec#isSame the same} if their values are equal or have equal JSON trees, so a class
 * needs no {@code equals}.
 *
 * <p>The order of map entries does not matter in that comparison. Without {@code equals}, the order
 * of a set's elements does.
 */
public final class JacksonCodecs {
  private JacksonCodecs() {}

  /** Returns a codec for a class. */
  public static <T> Codec<T> of(ObjectMapper mapper, Class<T> type) {
    return create(mapper, mapper.constructType(requireNonNull(type, "type")));
  }

  /** Returns a codec for a generic type, such as {@code new TypeReference<List<Line>>() {}}. */
  public static <T> Codec<T> of(ObjectMapper mapper, TypeReference<T> type) {
    return create(mapper, mapper.constructType(requireNonNull(type, "type").getType()));
  }

  private static <T> Codec<T> create(ObjectMapper mapper, JavaType type) {
    ObjectReader reader =
        mapper
            .readerFor(type)
            .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    return Codec.<T>of(
            "jackson:" + type.getRawClass().getSimpleName(),
            mapper.writerFor(type)::writeValueAsBytes,
            reader::readValue)
        .alsoComparing(mapper::valueToTree);
  }
}
