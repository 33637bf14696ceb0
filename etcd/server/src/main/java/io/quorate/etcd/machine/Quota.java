package io.quorate.etcd.machine;

import io.quorate.core.internal.Internal;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.RequestOp;
import io.quorate.etcd.api.TxnRequest;
import java.util.List;

/**
 * How much memory requests may take.
 *
 * @hidden
 */
@Internal
public final class Quota {
  /** What a key takes besides its bytes and those of its value, about. */
  private static final int KEY_BYTES = 256;

  /** What a lease takes, about. */
  public static final long LEASE_BYTES = 64;

  private Quota() {}

  /**
   * The default: as in etcd 2 GiB, but no more than half of this process's heap. The other half is
   * for requests, and for a state that a snapshot replaces.
   */
  public static long defaultBytes() {
    return Math.min(2L << 30, Runtime.getRuntime().maxMemory() / 2);
  }

  /** What a request may add to the state. */
  public static long bytesOf(PutRequest request) {
    return (long) KEY_BYTES + request.getKey().size() + request.getValue().size();
  }

  /** What a request may add to the state; 0 if it writes nothing. */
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
