package io.quorate.spring.internal.branch;

import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Compares a stored result with what comes out when it is decoded and encoded again. */
final class JsonTrees {
  private static final Pattern TIME =
      Pattern.compile("\\d{4}-\\d\\d-\\d\\d[T ]\\d\\d:\\d\\d.*|[12]\\d{12}");

  private JsonTrees() {}

  /**
   * Returns whether all values have survived, apart from order and the notation of numbers. Times
   * are not compared, because mappers change their zone and getters read the clock.
   *
   * @param control a second encoding, which differs from {@code again} where a getter is random
   */
  static boolean isPreserved(
      @Nullable Object stored, @Nullable Object again, @Nullable Object control) {
    if (stored instanceof Map<?, ?> before
        && again instanceof Map<?, ?> after
        && control instanceof Map<?, ?> other) {
      return before.keySet().stream()
          .allMatch(key -> isPreserved(before.get(key), after.get(key), other.get(key)));
    }
    return !normalize(again).equals(normalize(control))
        || normalize(stored).equals(normalize(again));
  }

  private static Object normalize(@Nullable Object node) {
    return switch (node) {
      case null -> Optional.empty();
      case Map<?, ?> object ->
          object.entrySet().stream()
              .collect(Collectors.toMap(Map.Entry::getKey, member -> normalize(member.getValue())));
      case List<?> array ->
          array.stream()
              .collect(Collectors.groupingBy(JsonTrees::normalize, Collectors.counting()));
      case Object time when TIME.matcher(time.toString()).matches() -> TIME;
      case Number number -> new BigDecimal(number.toString()).stripTrailingZeros();
      default -> node;
    };
  }
}
