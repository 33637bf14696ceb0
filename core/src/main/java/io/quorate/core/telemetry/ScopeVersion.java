package io.quorate.core.telemetry;

import io.quorate.core.internal.Internal;
import java.util.Objects;

/**
 * The version of a module's instrumentation scope.
 *
 * @hidden
 */
@Internal
public final class ScopeVersion {
  private ScopeVersion() {}

  /** That of the jar which holds a class; {@code unknown} outside of a jar. */
  public static String of(Class<?> type) {
    return Objects.requireNonNullElse(type.getPackage().getImplementationVersion(), "unknown");
  }
}
