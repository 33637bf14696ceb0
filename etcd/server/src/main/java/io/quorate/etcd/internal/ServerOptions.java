package io.quorate.etcd.internal;

import io.quorate.etcd.machine.RequestChecks;
import io.quorate.etcd.machine.Watches;
import java.time.Duration;
import java.util.function.LongPredicate;

/**
 * The limits of one member.
 *
 * @param txnOperationsMax the most comparisons or operations in one list of a transaction
 * @param requestBytesMax the largest write request
 * @param progressInterval see {@link Watches#progressInterval}
 * @param fitsHeap whether the state may grow by so many bytes, besides the member's own quota
 */
public record ServerOptions(
    int txnOperationsMax, int requestBytesMax, Duration progressInterval, LongPredicate fitsHeap) {

  /** Returns etcd's defaults, for a member that has the heap to itself. */
  public static ServerOptions defaults() {
    return sharingHeap(bytes -> true);
  }

  /** Returns etcd's defaults, for a member that shares the heap with others. */
  public static ServerOptions sharingHeap(LongPredicate fitsHeap) {
    return new ServerOptions(
        RequestChecks.TXN_OPERATIONS_MAX,
        RequestChecks.REQUEST_BYTES_MAX,
        Watches.PROGRESS_INTERVAL,
        fitsHeap);
  }
}
