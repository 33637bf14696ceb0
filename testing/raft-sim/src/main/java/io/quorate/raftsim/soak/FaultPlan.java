package io.quorate.raftsim.soak;

import io.quorate.raftsim.soak.Fault.Kind;
import java.time.Duration;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;

/**
 * An endless sequence of faults: each round has every kind once, in a random order drawn from the
 * seed. Membership changes always coincide with another fault; of the other kinds one in four does.
 */
final class FaultPlan implements Iterator<Fault> {
  private static final int DURATION_MILLIS_MIN = 300;
  private static final int DURATION_MILLIS_MAX = 5_000;

  /** Longer than the keep-alive of gRPC needs to detect a dead connection. */
  private static final int LONG_MILLIS_MIN = 21_000;

  private static final int LONG_MILLIS_MAX = 25_000;
  private static final int LONG_EVERY = 12;

  private final SplittableRandom random;
  private final Kind[] round;
  private int next;

  /**
   * The kind that was drawn last. It is not repeated immediately, so that concurrent faults are of
   * different kinds.
   */
  private Kind latest = Kind.CALM;

  /** Creates a plan that draws from the given kinds of faults. */
  FaultPlan(long seed, Collection<Kind> kinds) {
    random = new SplittableRandom(seed);
    round = kinds.toArray(Kind[]::new);
    next = round.length;
  }

  @Override
  public boolean hasNext() {
    return true;
  }

  @Override
  public Fault next() {
    Kind first = draw();
    Duration lasts = Duration.ofMillis(random.nextInt(DURATION_MILLIS_MIN, DURATION_MILLIS_MAX));
    if (first.changesMembership() || random.nextInt(4) == 0) {
      Kind second = draw();
      if (first.corruptsLog() && second.corruptsLog()) {
        // Put the second kind back for the next fault, because only one log may be corrupt at a
        // time.
        next--;
        return Fault.of(first, lasts);
      }
      return new Fault(List.of(first, second), lasts);
    }
    if (first.affectsLinks() && random.nextInt(LONG_EVERY) == 0) {
      lasts = Duration.ofMillis(random.nextInt(LONG_MILLIS_MIN, LONG_MILLIS_MAX));
    }
    return Fault.of(first, lasts);
  }

  private Kind draw() {
    if (next == round.length) {
      for (int i = round.length - 1; i > 0; i--) {
        int other = random.nextInt(i + 1);
        Kind kind = round[i];
        round[i] = round[other];
        round[other] = kind;
      }
      next = 0;
      if (round[0] == latest) {
        round[0] = round[round.length - 1];
        round[round.length - 1] = latest;
      }
    }
    latest = round[next++];
    return latest;
  }
}
