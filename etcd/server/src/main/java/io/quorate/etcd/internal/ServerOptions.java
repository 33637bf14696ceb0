package io.quorate.etcd.internal;

import io.quorate.etcd.internal.machine.RequestChecks;
import io.quorate.etcd.internal.machine.Watches;
import java.time.Duration;

/**
 * The limits of one member.
 *
 * @param txnOperationsMax the maximum number of comparisons, or of operations per branch, in a
 *     transaction
 * @param requestBytesMax the maximum size of a write request
 * @param progressInterval see {@link Watches#progressInterval}
 * @param heap a limit on heap usage, which applies in addition to the member's storage quota
 */
public record ServerOptions(
    int txnOperationsMax, int requestBytesMax, Duration progressInterval, Heap heap) {

  /** Decides whether the heap has room for a write. */
  @FunctionalInterface
  public interface Heap {
    /** Admits every write. */
    Heap UNLIMITED = (requestBytes, inFlightBytes) -> true;

    /**
     * Returns whether a write may be proposed.
     *
     * @param inFlightBytes the total size of the member's unapplied writes, including this one
     */
    boolean admit(long requestBytes, long inFlightBytes);
  }

  /** Returns etcd's defaults, for a member that has the heap to itself. */
  public static ServerOptions defaults() {
    return sharingHeap(Heap.UNLIMITED);
  }

  /** Returns etcd's defaults, for a member that shares the heap with others. */
  public static ServerOptions sharingHeap(Heap heap) {
    return new ServerOptions(
        RequestChecks.TXN_OPERATIONS_MAX,
        RequestChecks.REQUEST_BYTES_MAX,
        Watches.PROGRESS_INTERVAL,
        heap);
  }
}
