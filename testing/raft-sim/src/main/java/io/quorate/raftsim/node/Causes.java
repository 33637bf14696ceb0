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

  /**
   * Returns whether a node has stopped as documented after an I/O error that the simulation
   * injected: one in writing its identity, or in reading the snapshot that it restores.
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
