package io.quorate.raftsim.internal.node;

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

  /**
   * Returns whether the exception was caused by an injected I/O error that is expected to stop a
   * node: a failure to write its cluster ID file ({@code identity}), or to read a snapshot that it
   * is restoring.
   */
  static boolean isInjectedError(Throwable thrown) {
    for (Throwable each = thrown; each != null; each = each.getCause()) {
      if (String.valueOf(each.getMessage())
          .matches("input/output error at (\\w+ identity|READ .*\\.snapshot)")) {
        return true;
      }
    }
    return false;
  }
}
