package io.quorate.gateway.tool;

import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The signals that the {@code OTEL_*} variables ask to export. The SDK would export all signals to
 * localhost by default, and loading it delays the start, so this is decided without it.
 */
record OtelVariables(boolean traces, boolean metrics) {
  static final String PROTOCOL = "http/protobuf";

  /**
   * Returns a variable; as in the SDK, a system property such as {@code otel.sdk.disabled} wins.
   */
  static @Nullable String ofProcess(String name) {
    return System.getProperty(name.toLowerCase(Locale.ROOT).replace('_', '.'), System.getenv(name));
  }

  /**
   * Reads the variables.
   *
   * @throws IllegalArgumentException if they ask for an export that the gateway does not have
   */
  static OtelVariables read(Function<String, @Nullable String> variables) {
    return value(variables, "OTEL_SDK_DISABLED").equals("true")
        ? new OtelVariables(false, false)
        : new OtelVariables(isExported(variables, "TRACES"), isExported(variables, "METRICS"));
  }

  private static boolean isExported(Function<String, @Nullable String> variables, String signal) {
    String exporter = "OTEL_" + signal + "_EXPORTER";
    String exporters = value(variables, exporter);
    if (exporters.equals("none")
        || (exporters.isEmpty()
            && value(variables, otlp(variables, signal, "ENDPOINT")).isEmpty())) {
      return false;
    }
    if (!exporters.isEmpty()
        && Stream.of(exporters.split(",")).map(String::strip).noneMatch("otlp"::equals)) {
      throw unsupported(exporter, exporters, "otlp or none");
    }
    String name = otlp(variables, signal, "PROTOCOL");
    String protocol = value(variables, name);
    if (!protocol.isEmpty() && !protocol.equals(PROTOCOL)) {
      throw unsupported(name, protocol, PROTOCOL);
    }
    return true;
  }

  /** Returns the name of the signal's own variable if it is set, otherwise of the shared one. */
  private static String otlp(
      Function<String, @Nullable String> variables, String signal, String setting) {
    String own = "OTEL_EXPORTER_OTLP_" + signal + "_" + setting;
    return value(variables, own).isEmpty() ? "OTEL_EXPORTER_OTLP_" + setting : own;
  }

  private static String value(Function<String, @Nullable String> variables, String name) {
    String value = variables.apply(name);
    return value == null ? "" : value.strip().toLowerCase(Locale.ROOT);
  }

  private static IllegalArgumentException unsupported(String name, String value, String expected) {
    return new IllegalArgumentException(
        "%s: \"%s\" (expected: %s)".formatted(name, value, expected));
  }
}
