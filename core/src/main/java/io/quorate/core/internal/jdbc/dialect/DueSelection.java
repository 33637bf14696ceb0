package io.quorate.core.internal.jdbc.dialect;

import java.util.List;

/**
 * The SQL that selects the open transactions without an owner, in the order of their due time.
 *
 * @param index the index of the head table that has this order
 * @param due the column with the due time in that index
 * @param condition a condition on the head table, apart from the shard
 * @param values the parameters of the condition
 */
public record DueSelection(String index, String due, String condition, List<Object> values) {
  /** The name of the optional index that contains only the {@link #RELEASED} transactions. */
  public static final String POLLING_INDEX = "head_unowned";

  /** The transactions whose head names no owner. */
  public static final DueSelection RELEASED = where("held <= 0");

  /** Adds to {@link #RELEASED} the transactions of coordinators before this epoch. */
  public static DueSelection ofSingleCoordinator(long epoch) {
    return where("held < ?", epoch);
  }

  /** Adds to {@link #RELEASED} the transactions of coordinators that are not members. */
  public static DueSelection ofReplicas(String shard, TableNames names) {
    return where("held not in (select number from " + names.member() + " where shard = ?)", shard);
  }

  private static DueSelection where(String isUnowned, Object... values) {
    return new DueSelection("head_due", "due", "status = 0 and " + isUnowned, List.of(values));
  }
}
