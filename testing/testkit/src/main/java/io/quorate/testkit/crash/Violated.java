package io.quorate.testkit.crash;

/**
 * Aborts a run when an invariant is violated. It has no stack trace, because the run's trace
 * explains the failure.
 */
final class Violated extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Invariants.Statement statement;

  Violated(Invariants.Statement statement, String what) {
    super(what, null, false, false);
    this.statement = statement;
  }

  Invariants.Statement statement() {
    return statement;
  }

  String what() {
    return String.valueOf(getMessage());
  }
}
