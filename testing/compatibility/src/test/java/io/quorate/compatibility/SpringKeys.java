package io.quorate.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.net.URL;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.DeprecatedConfigurationProperty;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.core.ResolvableType;

/**
 * Lists the properties that Spring's binder looks up for the jars on the class path, with the
 * allowed values of enum properties. The jars' metadata alone would miss properties nested in maps.
 * In the list, {@code any} stands for a map key. Deprecated properties are left out.
 */
final class SpringKeys implements BindHandler {
  private static final Pattern ENTRY = Pattern.compile("\"name\": \"(.+)\",\\s+\"type\": \"(.+)\"");

  private final Set<String> keys = new TreeSet<>();
  private final Set<String> deprecated = new TreeSet<>();

  private SpringKeys() {}

  public static void main(String[] arguments) throws Exception {
    list().forEach(System.out::println);
  }

  static Set<String> list() throws IOException, ClassNotFoundException {
    var found = new SpringKeys();
    var files =
        SpringKeys.class.getClassLoader().resources("META-INF/spring-configuration-metadata.json");
    for (URL file : files.filter(url -> url.getPath().matches(".*/quorate-[^/]*!.*")).toList()) {
      try (InputStream in = file.openStream()) {
        for (var entry : ENTRY.matcher(new String(in.readAllBytes(), UTF_8)).results().toList()) {
          found.add(entry.group(1), entry.group(2));
        }
      }
    }
    return found.keys;
  }

  private void add(String name, String typeName) throws ClassNotFoundException {
    if (name.startsWith("management.")) {
      keys.add(name); // Spring derives these from the Actuator endpoints.
    } else if (typeName.startsWith("io.quorate.")) {
      Class<?> type = Class.forName(typeName);
      if (type.isAnnotationPresent(ConfigurationProperties.class)) {
        bind(name, ResolvableType.forClass(type));
      }
    }
  }

  /** The source cannot list its contents, so the binder has to ask it for every property. */
  private void bind(String name, ResolvableType type) {
    ConfigurationPropertySource empty = property -> null;
    new Binder(empty).bind(name, Bindable.of(type), this);
  }

  @Override
  public <T> Bindable<T> onStart(
      ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
    if (name.isLastElementIndexed() || deprecated.contains(name.toString())) {
      return target;
    }
    keys.add(name.toString());
    ResolvableType type = target.getType();
    for (Method accessor : type.toClass().getDeclaredMethods()) {
      if (accessor.isAnnotationPresent(DeprecatedConfigurationProperty.class)) {
        deprecated.add(name + "." + DataObjectPropertyName.toDashedForm(accessor.getName()));
      }
    }
    if (Map.class.isAssignableFrom(type.toClass())) {
      bind(name + ".any", type.asMap().getGeneric(1));
    }
    Class<?> value = type.asCollection().getGeneric().resolve(type.toClass());
    if (value.isEnum()) {
      Stream.of(value.getEnumConstants()).forEach(constant -> keys.add(name + "=" + constant));
    }
    return target;
  }
}
