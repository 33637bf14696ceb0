package io.quorate.saga;

/**
 * Chooses the failed attempts that are recorded. The file and Raft logs hold every record of an
 * open saga in memory, so an outage would fill the heap. They get the first 32 attempts of a
 * default retry policy, and then only the attempts 64, 128 and so on.
 *
 * <p>Meanwhile the saga stays in memory, and counts against {@code liveMax}.
 *
 * @param isInDatabase whether the log is in a database, which gets every attempt
 */
record RetryRecords<I>(SagaTransitionBuilder<I> builder, boolean isInDatabase) {
  private static final int ALL_RECORDED = 32;

  /** Notes a failed attempt, in the log or only in memory. */
  void note(SagaFact.Tried tried) {
    String name = tried.step();
    if (omitsAttempts(name, tried.attempt()) && Integer.bitCount(tried.attempt()) > 1) {
      StepState known = builder.state().step(name);
      builder.update(name, known.tried(tried.attempt(), tried.retryAt(), tried.cause()));
    } else {
      builder.note(tried);
    }
  }

  /** Keeps a saga in memory while its next attempts may not be recorded. */
  void omitDueTime() {
    builder
        .state()
        .ledger()
        .steps()
        .forEach((name, step) -> {
          if (step.retryAt() != null && omitsAttempts(name, step.attempts())) {
            builder.keepInMemory();
          }
        });
  }

  private boolean omitsAttempts(String name, int attempts) {
    if (attempts < ALL_RECORDED || isInDatabase) {
      return false;
    }
    Step<I, ?> step = builder.state().definitionOf(name);
    return step.role() == StepRole.CALL
        && !step.retryFor(builder.state().ledger().forward(name)).isZero();
  }
}
