import io.quorate.core.tx.codec.Codec;
import java.util.SortedMap;

/** Replacements for methods that TeaVM cannot compile. None is part of a protocol. */
public final class Substitutes {
  private Substitutes() {}

  /** TeaVM's class library lacks this view. The library wraps only its own copies in it. */
  public static <K, V> SortedMap<K, V> unmodifiableSortedMap(SortedMap<K, V> copy) {
    return copy;
  }

  /** The overload that names the codec after its type. */
  public static <T> Codec<T> json(Class<T> type) {
    return json(type.getName(), type);
  }

  /** JSON codecs need reflection. The payloads of the playground are strings. */
  public static <T> Codec<T> json(String name, Class<T> type) {
    return Codec.of(
        name,
        value -> {
          throw new UnsupportedOperationException("JSON codecs are not compiled to JavaScript");
        },
        bytes -> {
          throw new UnsupportedOperationException("JSON codecs are not compiled to JavaScript");
        });
  }
}
