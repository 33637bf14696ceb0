package io.quorate.raftsim.node;

/** Formats exceptions for reports. */
final class Causes {
  private static final int TEXT_MAX = 800;

  private Causes() {}

  /** The message and the stack frames of this library. */
  static String text(Throwable thrown) {
    StringBuilder text = new StringBuilder(thrown.toString());
    for (StackTraceElement at : thrown.getStackTrace()) {
      if (at.getClassName().startsWith("io.quorate") && text.length() < TEXT_MAX) {
        text.append("\n    at ").append(at);
      }
    }
    return text.toString();
  }
}
