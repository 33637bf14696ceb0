package io.quorate.saga.scripts;

/** An exception without a stack trace, which would take most of a run's time. */
final class Failed extends RuntimeException {
  private static final long serialVersionUID = 1;

  Failed(String message) {
    super(message, null, false, false);
  }
}
