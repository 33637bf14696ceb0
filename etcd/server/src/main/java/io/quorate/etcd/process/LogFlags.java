package io.quorate.etcd.process;

import java.util.HashMap;
import java.util.Map;

/** Translates etcd's logging flags for slf4j-simple, the provider of the command-line tool. */
final class LogFlags {
  private static final String PREFIX = "org.slf4j.simpleLogger.";

  private LogFlags() {}

  /** Returns system properties, which must be set before the first logger is created. */
  static Map<String, String> properties(Flags flags) {
    Map<String, String> properties = new HashMap<>();
    if (flags.isOn(Flags.DEBUG) || flags.isSet(Flags.LOG_LEVEL)) {
      properties.put(PREFIX + "defaultLogLevel", flags.isOn(Flags.DEBUG) ? "debug" : level(flags));
    }
    String output = flags.get(Flags.LOG_OUTPUTS);
    if (output.isEmpty() || output.contains(",")) {
      throw flags.wrong(Flags.LOG_OUTPUTS, "one of default, stderr, stdout or a file");
    }
    if (!output.equals("default") && !output.equals("stderr")) {
      properties.put(PREFIX + "logFile", output.equals("stdout") ? "System.out" : output);
    }
    return properties;
  }

  private static String level(Flags flags) {
    String level = flags.get(Flags.LOG_LEVEL);
    return switch (level) {
      case "debug", "info", "warn", "error" -> level;
      case "panic", "fatal" -> "error";
      default -> throw flags.wrong(Flags.LOG_LEVEL, "debug, info, warn, error, panic or fatal");
    };
  }
}
