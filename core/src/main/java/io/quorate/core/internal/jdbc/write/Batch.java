package io.quorate.core.internal.jdbc.write;

import io.quorate.core.internal.jdbc.batch.CommitUnanswered;
import io.quorate.core.internal.jdbc.batch.PendingAppend;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Appends that are committed together, and the state that one attempt leaves for the next. */
final class Batch {
  final List<PendingAppend> appends;

  /** Whether the next attempt may assume that all appends are valid, and skip the read. */
  boolean isOptimistic = true;

  /** The attempt whose response was lost, until its result has been read back. */
  @Nullable CommitUnanswered unanswered;

  Batch(List<PendingAppend> appends) {
    this.appends = appends;
  }
}
