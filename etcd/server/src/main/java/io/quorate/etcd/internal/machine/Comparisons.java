package io.quorate.etcd.internal.machine;

import io.quorate.etcd.api.Compare;
import io.quorate.etcd.api.Compare.CompareTarget;
import io.quorate.etcd.internal.store.KeyRange;
import io.quorate.etcd.internal.store.Store;
import io.quorate.etcd.internal.store.Version;
import java.util.Arrays;

/** Evaluates the comparisons that select the branch of a transaction. */
final class Comparisons {
  private Comparisons() {}

  /**
   * Returns whether a comparison holds for every key in its range. If the range has no keys, the
   * version, revisions and lease compare as 0, and every comparison of the value fails.
   */
  static boolean holds(Store store, Compare condition) {
    KeyRange range =
        KeyRange.of(condition.getKey().toByteArray(), condition.getRangeEnd().toByteArray());
    boolean[] holds = {true};
    int[] found = {0};
    store.visit(
        range,
        store.revision(),
        key -> {
          found[0]++;
          holds[0] = isMet(condition, order(condition, key));
          return holds[0];
        });
    if (found[0] > 0) {
      return holds[0];
    }
    return condition.getTarget() != CompareTarget.VALUE
        && isMet(condition, Long.compare(0, operand(condition)));
  }

  private static int order(Compare condition, Version key) {
    return switch (condition.getTarget()) {
      case VERSION -> Long.compare(key.number(), operand(condition));
      case CREATE -> Long.compare(key.created(), operand(condition));
      case MOD -> Long.compare(key.modified(), operand(condition));
      case LEASE -> Long.compare(key.lease(), operand(condition));
      case VALUE -> Arrays.compareUnsigned(key.value(), condition.getValue().toByteArray());
      case UNRECOGNIZED -> 0;
    };
  }

  /** Returns the numeric operand, or 0 if the request sets the operand of a different target. */
  private static long operand(Compare condition) {
    return switch (condition.getTarget()) {
      case VERSION -> condition.getVersion();
      case CREATE -> condition.getCreateRevision();
      case MOD -> condition.getModRevision();
      case LEASE -> condition.getLease();
      case VALUE, UNRECOGNIZED -> 0;
    };
  }

  private static boolean isMet(Compare condition, int order) {
    return switch (condition.getResult()) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
      case UNRECOGNIZED -> true;
    };
  }
}
