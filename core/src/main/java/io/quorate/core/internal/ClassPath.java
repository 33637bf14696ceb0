package io.quorate.core.internal;

import java.security.CodeSource;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Inspects the libraries of a class loader without initializing any of their classes.
 *
 * @param loader null for the bootstrap class loader
 */
public record ClassPath(@Nullable ClassLoader loader) {
  /**
   * Returns the version of an artifact as three numbers, if a class comes from a jar with Maven's
   * name for it. The manifest is not used, because in a shaded jar it describes the application.
   */
  public Optional<String> version(String artifact, String className) {
    Pattern jar =
        Pattern.compile(
            Pattern.quote(artifact) + "-(\\d{1,9}\\.\\d{1,9}\\.\\d{1,9})[^/]*\\.jar[!/]*$");
    return load(className)
        .map(type -> type.getProtectionDomain().getCodeSource())
        .map(CodeSource::getLocation)
        .map(location -> jar.matcher(location.toString()))
        .filter(Matcher::find)
        .map(found -> found.group(1));
  }

  /** Returns whether a class, or a public method written as {@code class#method}, exists. */
  boolean has(String feature) {
    String[] names = feature.split("#");
    return load(names[0]).filter(type -> names.length == 1 || has(type, names[1])).isPresent();
  }

  private static boolean has(Class<?> type, String method) {
    try {
      return Arrays.stream(type.getMethods()).anyMatch(each -> each.getName().equals(method));
    } catch (LinkageError unknown) {
      // The methods cannot be listed, because one of them refers to a class of an absent optional
      // dependency. Assume that the method exists.
      return true;
    }
  }

  private Optional<Class<?>> load(String className) {
    try {
      return Optional.of(Class.forName(className, false, loader));
    } catch (ClassNotFoundException | LinkageError absent) {
      return Optional.empty();
    }
  }
}
