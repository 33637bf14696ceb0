package io.quorate.testkit.crash;

/**
 * Thrown when the same choices produce different runs. The protocol, or code that it calls, depends
 * on something other than its arguments, such as a clock, a random number, an identity hash code or
 * state left over from an earlier run.
 */
public final class NotDeterministicException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  NotDeterministicException(String what) {
    super(
        what
            + ": the protocol is not a pure function of its arguments, or its step code"
            + " keeps state from one run to the next");
  }
}
