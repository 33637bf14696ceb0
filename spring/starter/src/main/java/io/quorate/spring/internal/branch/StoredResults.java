package io.quorate.spring.internal.branch;

import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.codec.Codec;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.ResolvableType;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.util.function.SingletonSupplier;

/**
 * Stores the results of branch methods for duplicate calls.
 *
 * <p>A duplicate request gets the same JSON bytes, unless the result is declared as {@code Object}
 * or {@code HttpEntity}, or a {@code ResponseBodyAdvice} or a getter changes it each time, as with
 * a timestamp. The caller of a service method gets an object that is decoded from the stored
 * result.
 */
final class StoredResults {
  private static final String ENTITY = "org.springframework.http.ResponseEntity";
  private static final boolean HAS_WEB = ResultCodecs.isPresent(ENTITY);

  private final Map<Type, Form> forms = new ConcurrentHashMap<>();
  private final @Nullable Function<ResolvableType, Codec<Object>> json;

  /**
   * A stored result that comes out differently when it is decoded and encoded again.
   *
   * @param isLossy whether values are lost, and not only reordered, reformatted or computed anew
   */
  record Drift(byte[] stored, byte[] reencoded, boolean isLossy) {}

  /** The stored form of a {@code ResponseEntity}. */
  record StoredEntity(int status, Map<String, List<String>> headers, byte[] body) {}

  StoredResults(BeanFactory beans) {
    json = ResultCodecs.json(beans);
  }

  Form of(ResolvableType type) {
    return forms.computeIfAbsent(
        type.getType() instanceof TypeVariable<?> ? type.toClass() : type.getType(),
        key ->
            type.toClass().getName().equals(ENTITY)
                ? new EntityForm(type.getGeneric(0))
                : new Form(type));
  }

  static boolean isSuccess(Object result) {
    return status(result) / 100 == 2;
  }

  /** Converts a result with status 409 to a refusal, and returns {@code null} for any other. */
  static @Nullable Refusal refusal(Object result) {
    if (status(result) != 409) {
      return null;
    }
    return new Refusal(
        Objects.toString(
            result instanceof ResponseEntity<?> entity ? entity.getBody() : result, "HTTP 409"));
  }

  private static int status(Object result) {
    if (HAS_WEB && result instanceof ResponseEntity<?> entity) {
      return entity.getStatusCode().value();
    }
    return HAS_WEB && result instanceof ProblemDetail problem ? problem.getStatus() : 200;
  }

  /** The stored form of one return type. An empty array represents {@code null}. */
  class Form {
    private final Class<?> type;
    private final Supplier<Codec<Object>> codec;

    @SuppressWarnings("unchecked") // Each codec sees only values of its own type.
    Form(ResolvableType declared) {
      type = declared.toClass();
      codec =
          SingletonSupplier.of(
              () -> json == null ? (Codec<Object>) Codec.of(type) : json.apply(declared));
    }

    /**
     * Encodes a result, and rejects one that a duplicate could not get back.
     *
     * @param isResponse whether a duplicate gets the bytes, rather than an object decoded from them
     */
    byte[] encode(Optional<Object> result, boolean isResponse) {
      if (result.isEmpty()) {
        return new byte[0];
      }
      Object value = result.get();
      if (isResponse && value instanceof ResponseEntity<?> undeclared && type == Object.class) {
        return encode(Optional.ofNullable(undeclared.getBody()), true);
      }
      // Like Spring MVC, include the properties of a subclass.
      boolean usesOwnClass =
          isResponse
              && json != null
              && value.getClass() != type
              && !(value instanceof Collection<?>
                  || value instanceof Map<?, ?>
                  || value instanceof ResponseEntity<?>);
      byte[] bytes =
          (usesOwnClass ? of(ResolvableType.forClass(value.getClass())) : this)
              .codec
              .get()
              .encode(value);
      Drift drift = compare(bytes);
      if (drift != null && drift.isLossy() && !isResponse) {
        throw new IllegalStateException(
            "result: a %s that changes when it is stored and read again; return a type whose properties Jackson can all set, such as a record"
                .formatted(value.getClass().getName()));
      }
      return bytes;
    }

    Optional<Object> decode(byte[] bytes) {
      return bytes.length == 0 ? Optional.empty() : Optional.ofNullable(codec.get().decode(bytes));
    }

    @Nullable Drift drift(byte[] stored) {
      // A declared HttpEntity is stored whole, so its bytes are not those of the body.
      return stored.length == 0 || type.getName().endsWith(".HttpEntity") ? null : compare(stored);
    }

    private @Nullable Drift compare(byte[] stored) {
      Object decoded = codec.get().decode(stored);
      byte[] again = codec.get().encode(decoded);
      if (json == null || Arrays.equals(stored, again)) {
        return null;
      }
      Codec<Object> trees = of(ResolvableType.forClass(Object.class)).codec.get();
      return new Drift(
          stored,
          again,
          !JsonTrees.isPreserved(
              trees.decode(stored),
              trees.decode(again),
              trees.decode(codec.get().encode(decoded))));
    }

    @Nullable Object empty() {
      return type == Optional.class ? Optional.empty() : null;
    }
  }

  private final class EntityForm extends Form {
    private static final Codec<StoredEntity> STORED = Codec.json(StoredEntity.class);

    EntityForm(ResolvableType body) {
      super(body);
    }

    @Override
    byte[] encode(Optional<Object> result, boolean isResponse) {
      if (!(result.orElse(null) instanceof ResponseEntity<?> entity)) {
        return new byte[0];
      }
      Map<String, List<String>> headers = new LinkedHashMap<>();
      entity.getHeaders().forEach(headers::put);
      byte[] content = super.encode(Optional.ofNullable(entity.getBody()), isResponse);
      return STORED.encode(new StoredEntity(entity.getStatusCode().value(), headers, content));
    }

    @Override
    Optional<Object> decode(byte[] bytes) {
      if (bytes.length == 0) {
        return Optional.empty();
      }
      StoredEntity stored = STORED.decode(bytes);
      ResponseEntity.BodyBuilder response =
          ResponseEntity.status(stored.status())
              .headers(headers -> stored.headers().forEach(headers::addAll));
      Optional<Object> content = super.decode(stored.body());
      return Optional.of(content.isPresent() ? response.body(content.get()) : response.build());
    }

    @Override
    @Nullable Drift drift(byte[] stored) {
      return stored.length == 0 ? null : super.drift(STORED.decode(stored).body());
    }

    @Override
    Object empty() {
      return ResponseEntity.ok().build();
    }
  }
}
