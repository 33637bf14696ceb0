package io.quorate.saga;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The recorded control flow of one step: its condition, wait, signal and items.
 *
 * @param isSelected the value of its condition; {@code null} until that is evaluated
 * @param until the end of its current wait; {@code null} unless it is waiting
 * @param signal the value that was sent to it
 * @param timeouts the number of its waits for a signal that have timed out
 * @param items the encoded items of a {@code forEach}
 * @param names its names before migrations
 * @param choice the options of a {@code firstOf} that has begun to wait
 * @param evidence what a guarded or external step must remember
 */
record StepFlow(
    @Nullable Boolean isSelected,
    @Nullable Instant until,
    byte @Nullable [] signal,
    int timeouts,
    @Nullable List<byte[]> items,
    StepNames names,
    SagaFact.@Nullable Choosing choice,
    StepEvidence evidence) {

  static final StepFlow NONE =
      new StepFlow(null, null, null, 0, null, StepNames.NONE, null, StepEvidence.NONE);

  boolean isSkipped() {
    return isSelected != null && !isSelected;
  }

  StepFlow selected(boolean value) {
    return new StepFlow(value, until, signal, timeouts, items, names, choice, evidence);
  }

  StepFlow waitingUntil(@Nullable Instant value) {
    return new StepFlow(isSelected, value, signal, timeouts, items, names, choice, evidence);
  }

  StepFlow signaled(byte[] value) {
    return new StepFlow(isSelected, until, value, timeouts, items, names, choice, evidence);
  }

  StepFlow timedOut() {
    return new StepFlow(isSelected, null, signal, timeouts + 1, items, names, choice, evidence);
  }

  StepFlow withItems(List<byte[]> value) {
    return new StepFlow(isSelected, until, signal, timeouts, value, names, choice, evidence);
  }

  StepFlow with(StepNames value) {
    return new StepFlow(isSelected, until, signal, timeouts, items, value, choice, evidence);
  }

  StepFlow with(SagaFact.Choosing value) {
    return new StepFlow(isSelected, until, signal, timeouts, items, names, value, evidence);
  }

  StepFlow with(StepEvidence value) {
    return new StepFlow(isSelected, until, signal, timeouts, items, names, choice, value);
  }
}
