package io.quorate.sagasim;

import io.quorate.testkit.seed.SeededRandom;

/**
 * The changes that half of the seeds make to the application and its operators.
 *
 * <p>They are drawn from a random stream of their own, and the simulation draws nothing for one
 * that is off. A seed without variations, such as a regression seed, therefore runs in the same way
 * when another is added.
 *
 * @param dropsVerdicts whether steps and participants sometimes ignore the verdict of their barrier
 * @param hasOutages whether services are unavailable for seconds, or in TCC for hundreds of
 *     confirms
 * @param decidesRollbacks whether the operator also rolls sagas back, and resolves steps that are
 *     still being retried
 * @param prefersStartDurable whether sagas are {@code START_DURABLE}, whatever the scenario draws
 * @param usesDefaultRetries whether steps set no retry policies
 * @param hasBatches whether lists are wide and commits slow, so that results arrive together
 * @param hasLocks whether the sagas contend for two semantic locks
 * @param refusesWrongly whether steps make the mistakes of {@link WrongRefusals}
 * @param sharesDatabase whether the barrier of those steps is in the log's database
 */
record Variations(
    boolean dropsVerdicts,
    boolean hasOutages,
    boolean decidesRollbacks,
    boolean prefersStartDurable,
    boolean usesDefaultRetries,
    boolean hasBatches,
    boolean hasLocks,
    boolean refusesWrongly,
    boolean sharesDatabase) {
  static final Variations NONE =
      new Variations(false, false, false, false, false, false, false, false, false);

  /** Chosen so that the regression seeds of the tests have no variations. */
  private static final long SALT = 153;

  static Variations draw(long seed) {
    SeededRandom random = new SeededRandom(SeededRandom.mix(seed + SALT));
    if (random.chance(0.5)) {
      return NONE;
    }
    return new Variations(
        random.chance(0.5),
        random.chance(0.5),
        random.chance(0.6),
        random.chance(0.25),
        random.chance(0.4),
        random.chance(0.5),
        random.chance(0.5),
        random.chance(0.4),
        random.chance(0.5));
  }
}
