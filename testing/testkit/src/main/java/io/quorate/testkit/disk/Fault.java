package io.quorate.testkit.disk;

import java.util.concurrent.CountDownLatch;

/** What happens to an {@link Operation}. */
public sealed interface Fault {

  /** It succeeds. */
  record None() implements Fault {}

  /**
   * It fails, as with EIO. A failed fsync drops its bytes as Linux does: they can be read until the
   * power fails, and no later fsync makes them durable unless they are written again.
   *
   * @param keptBytes for a write: how many of its first bytes were written all the same
   */
  record Fail(int keptBytes) implements Fault {}

  /**
   * The machine stops: this and everything after it fails.
   *
   * @param keptBytes for a write: how many of its first bytes were written before
   */
  record PowerLoss(int keptBytes) implements Fault {}

  /**
   * An fsync or directory sync reports success and does nothing: a drive that ignores cache
   * flushes.
   */
  record Lie() implements Fault {}

  /** It blocks until the latch opens, and then succeeds. */
  record Stall(CountDownLatch until) implements Fault {}

  /** Nothing goes wrong. */
  Fault NONE = new None();
}
