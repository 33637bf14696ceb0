package io.quorate.core.tx.barrier;

import io.quorate.core.tx.Receipt;

/**
 * The result of {@link Barrier#decide}.
 *
 * @param receipt the receipt to issue once the database transaction has committed
 * @param <T> the type of the work's result
 */
public record BarrierDecision<T>(BarrierResult<T> result, Receipt receipt) {
  static <T> BarrierDecision<T> of(BarrierResult<T> result) {
    return new BarrierDecision<>(
        result,
        switch (result) {
          case BarrierResult.Ran<T> ran -> Receipt.APPLIED;
          case BarrierResult.Duplicate<T> duplicate -> Receipt.APPLIED;
          case BarrierResult.Refused<T> refused -> Receipt.REFUSED;
          case BarrierResult.Hanging<T> hanging -> Receipt.REFUSED;
          case BarrierResult.EmptyCancel<T> empty -> Receipt.EMPTY;
          case BarrierResult.Conflict<T> conflict -> Receipt.ROLLED_BACK;
          case BarrierResult.StaleEpoch<T> stale -> Receipt.ROLLED_BACK;
          case BarrierResult.TooOld<T> tooOld -> Receipt.ROLLED_BACK;
        });
  }
}
