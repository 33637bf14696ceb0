package io.quorate.etcd.internal.machine;

import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.RequestOp;
import io.quorate.etcd.api.TxnRequest;
import java.util.List;

/** Estimates how much memory a request adds to the state, for enforcing the storage quota. */
public final class Quota {
  /** The estimated overhead per key, in addition to the bytes of the key and the value. */
  private static final int KEY_BYTES = 256;

  /** The estimated size of a lease. */
  public static final long LEASE_BYTES = 64;

  private Quota() {}

  /**
   * Returns the default quota: 2 GiB as in etcd, capped at half of the maximum heap. The other half
   * is left for requests, and for holding two states while a snapshot is installed.
   */
  public static long defaultBytes() {
    return Math.min(2L << 30, Runtime.getRuntime().maxMemory() / 2);
  }

  /** Returns the estimated number of bytes that a put adds. */
  public static long bytesOf(PutRequest request) {
    return (long) KEY_BYTES + request.getKey().size() + request.getValue().size();
  }

  /** Returns the estimated number of bytes that the larger branch adds; 0 if there are no puts. */
  public static long bytesOf(TxnRequest request) {
    return Math.max(bytesOf(request.getSuccessList()), bytesOf(request.getFailureList()));
  }

  private static long bytesOf(List<RequestOp> operations) {
    long bytes = 0;
    for (RequestOp each : operations) {
      if (each.hasRequestPut()) {
        bytes += bytesOf(each.getRequestPut());
      } else if (each.hasRequestTxn()) {
        bytes += bytesOf(each.getRequestTxn());
      }
    }
    return bytes;
  }
}
