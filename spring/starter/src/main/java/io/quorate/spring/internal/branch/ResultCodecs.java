package io.quorate.spring.internal.branch;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.codec.Jackson2Codecs;
import io.quorate.core.tx.codec.JacksonCodecs;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/** The codecs of stored results: the application's Jackson mapper, or else the built-in ones. */
final class ResultCodecs {
  private ResultCodecs() {}

  /** Returns {@code null} if the application has no mapper. */
  static @Nullable Function<ResolvableType, Codec<Object>> json(BeanFactory beans) {
    var json = isPresent("tools.jackson.databind.ObjectMapper") ? Jackson3.codecs(beans) : null;
    return json == null && isPresent("com.fasterxml.jackson.databind.ObjectMapper")
        ? Jackson2.codecs(beans)
        : json;
  }

  static boolean isPresent(String className) {
    return ClassUtils.isPresent(className, ResultCodecs.class.getClassLoader());
  }

  /**
   * Returns codecs that also deserialize Jackson's read-only properties. The application's mapper
   * ignores those to protect them from client input, but a stored result must be restored
   * completely.
   */
  private static <M> Function<ResolvableType, Codec<Object>> restoringReadOnly(
      M mapper, UnaryOperator<M> unprotect, BiFunction<M, Type, Codec<Object>> codecs) {
    Supplier<M> unprotected = SingletonSupplier.of(() -> unprotect.apply(mapper));
    return declared -> {
      Type type =
          declared.getType() instanceof ParameterizedType generic ? generic : declared.toClass();
      Codec<Object> plain = codecs.apply(mapper, type);
      Supplier<Codec<Object>> complete =
          SingletonSupplier.of(() -> codecs.apply(unprotected.get(), type));
      return Codec.of(
          "result",
          plain::encode,
          bytes -> {
            try {
              return complete.get().decode(bytes);
            } catch (RuntimeException cannotBeRestored) {
              return plain.decode(bytes);
            }
          });
    };
  }

  /** Loaded only if the application has Jackson 3. */
  private static final class Jackson3 {
    static @Nullable Function<ResolvableType, Codec<Object>> codecs(BeanFactory beans) {
      var mapper = beans.getBeanProvider(tools.jackson.databind.ObjectMapper.class).getIfUnique();
      return mapper == null
          ? null
          : restoringReadOnly(
              mapper,
              own -> own.rebuild().annotationIntrospector(new Writable3(own)).build(),
              Jackson3::codec);
    }

    private static Codec<Object> codec(tools.jackson.databind.ObjectMapper mapper, Type type) {
      return JacksonCodecs.of(
          mapper,
          new tools.jackson.core.type.TypeReference<Object>() {
            @Override
            public Type getType() {
              return type;
            }
          });
    }

    private static final class Writable3
        extends tools.jackson.databind.introspect.AnnotationIntrospectorPair {
      private static final long serialVersionUID = 1;

      Writable3(tools.jackson.databind.ObjectMapper mapper) {
        super(mapper.deserializationConfig().getAnnotationIntrospector(), nopInstance());
      }

      @Override
      public JsonProperty.Access findPropertyAccess(
          tools.jackson.databind.cfg.MapperConfig<?> config,
          tools.jackson.databind.introspect.Annotated member) {
        return JsonProperty.Access.AUTO;
      }
    }
  }

  /** Loaded only if the application has Jackson 2. */
  private static final class Jackson2 {
    static @Nullable Function<ResolvableType, Codec<Object>> codecs(BeanFactory beans) {
      var mapper =
          beans.getBeanProvider(com.fasterxml.jackson.databind.ObjectMapper.class).getIfUnique();
      return mapper == null
          ? null
          : restoringReadOnly(
              mapper,
              own -> own.copy().setAnnotationIntrospector(new Writable2(own)),
              Jackson2::codec);
    }

    private static Codec<Object> codec(
        com.fasterxml.jackson.databind.ObjectMapper mapper, Type type) {
      return Jackson2Codecs.of(
          mapper,
          new com.fasterxml.jackson.core.type.TypeReference<Object>() {
            @Override
            public Type getType() {
              return type;
            }
          });
    }

    private static final class Writable2
        extends com.fasterxml.jackson.databind.introspect.AnnotationIntrospectorPair {
      private static final long serialVersionUID = 1;

      Writable2(com.fasterxml.jackson.databind.ObjectMapper mapper) {
        super(mapper.getDeserializationConfig().getAnnotationIntrospector(), nopInstance());
      }

      @Override
      public JsonProperty.Access findPropertyAccess(
          com.fasterxml.jackson.databind.introspect.Annotated member) {
        return JsonProperty.Access.AUTO;
      }
    }
  }
}
