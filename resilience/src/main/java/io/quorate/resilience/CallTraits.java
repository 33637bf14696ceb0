package io.quorate.resilience;

/**
 * The settings in which calls of the same policy may differ.
 *
 * @param waitNanos how long an attempt may wait for a permit; 0 for not at all
 */
record CallTraits(boolean idempotent, ClassificationRules rules, long waitNanos) {
  static final CallTraits DEFAULT = new CallTraits(false, ClassificationRules.BUILT_IN, 0);

  CallTraits asIdempotent() {
    return new CallTraits(true, rules, waitNanos);
  }

  CallTraits with(Classifier classifier) {
    return new CallTraits(idempotent, rules.with(classifier), waitNanos);
  }

  CallTraits waiting(long nanos) {
    return new CallTraits(idempotent, rules, nanos);
  }
}
