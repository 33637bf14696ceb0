package io.quorate.etcd.machine;

import com.google.protobuf.ByteString;
import io.quorate.core.internal.Internal;
import io.quorate.etcd.api.Compare;
import io.quorate.etcd.api.DeleteRangeRequest;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcd.api.RequestOp;
import io.quorate.etcd.api.TxnRequest;
import io.quorate.etcd.store.KeyRange;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The rules that a request keeps or breaks whatever the state is. Checked before it is proposed.
 *
 * @hidden
 */
@Internal
public final class RequestChecks {
  /** How many comparisons or operations one list of a transaction may have. */
  public static final int TXN_OPERATIONS_MAX = 128;

  /** The largest command. */
  public static final int REQUEST_BYTES_MAX = 3 << 19;

  private static final ByteString NO_END = ByteString.copyFrom(new byte[1]);

  private RequestChecks() {}

  private static void requireKey(ByteString key) {
    if (key.isEmpty()) {
      throw EtcdError.EMPTY_KEY.refused();
    }
  }

  /** Refuses a command that is too large to be proposed. */
  public static byte[] requireSize(byte[] command) {
    return requireSize(command, REQUEST_BYTES_MAX);
  }

  /** Refuses a command of more than {@code bytesMax} bytes. */
  public static byte[] requireSize(byte[] command, int bytesMax) {
    if (command.length > bytesMax) {
      throw EtcdError.REQUEST_TOO_LARGE.refused();
    }
    return command;
  }

  /**
   * Checks a request.
   *
   * @throws EtcdError.Refused if it breaks a rule
   */
  public static void check(RangeRequest request) {
    requireKey(request.getKey());
    if (request.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
        || request.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED) {
      throw EtcdError.INVALID_SORT_OPTION.refused();
    }
  }

  /**
   * Checks a request.
   *
   * @throws EtcdError.Refused if it breaks a rule
   */
  public static void check(PutRequest request) {
    requireKey(request.getKey());
    if (request.getIgnoreValue() && !request.getValue().isEmpty()) {
      throw EtcdError.VALUE_PROVIDED.refused();
    }
    if (request.getIgnoreLease() && request.getLease() != 0) {
      throw EtcdError.LEASE_PROVIDED.refused();
    }
  }

  /**
   * Checks a request.
   *
   * @throws EtcdError.Refused if it breaks a rule
   */
  public static void check(DeleteRangeRequest request) {
    requireKey(request.getKey());
  }

  /**
   * Checks a request.
   *
   * @throws EtcdError.Refused if it breaks a rule
   */
  public static void check(TxnRequest request) {
    checkWithin(request, TXN_OPERATIONS_MAX);
  }

  /** The same with another limit than {@link #TXN_OPERATIONS_MAX}. */
  public static void checkWithin(TxnRequest request, int operationsMax) {
    check(request, operationsMax);
    written(request.getSuccessList());
    written(request.getFailureList());
  }

  private static void check(TxnRequest request, int operationsMax) {
    int longest =
        Math.max(
            request.getCompareCount(),
            Math.max(request.getSuccessCount(), request.getFailureCount()));
    if (longest > operationsMax) {
      throw EtcdError.TOO_MANY_OPERATIONS.refused();
    }
    for (Compare each : request.getCompareList()) {
      requireKey(each.getKey());
    }
    for (RequestOp each : request.getSuccessList()) {
      check(each, operationsMax - longest);
    }
    for (RequestOp each : request.getFailureList()) {
      check(each, operationsMax - longest);
    }
  }

  private static void check(RequestOp operation, int operationsMax) {
    switch (operation.getRequestCase()) {
      case REQUEST_RANGE -> check(operation.getRequestRange());
      case REQUEST_PUT -> check(operation.getRequestPut());
      case REQUEST_DELETE_RANGE -> check(operation.getRequestDeleteRange());
      case REQUEST_TXN -> check(operation.getRequestTxn(), operationsMax);
      case REQUEST_NOT_SET -> throw EtcdError.KEY_NOT_FOUND.refused();
    }
  }

  /** What a list of operations may write. */
  private record Written(Set<ByteString> puts, KeyRanges deletes) {}

  /**
   * Checks that no key is written twice: by two puts, or by a put and a deletion. The two branches
   * of a transaction exclude each other.
   */
  private static Written written(List<RequestOp> operations) {
    Written all = new Written(new HashSet<>(), new KeyRanges());
    for (RequestOp each : operations) {
      if (each.hasRequestDeleteRange()) {
        DeleteRangeRequest delete = each.getRequestDeleteRange();
        // As in etcd, a deletion without an end may follow a put of one of its keys.
        if (!delete.getRangeEnd().equals(NO_END)) {
          all.deletes.add(
              KeyRange.of(delete.getKey().toByteArray(), delete.getRangeEnd().toByteArray()));
        }
      }
    }
    for (RequestOp each : operations) {
      if (each.hasRequestTxn()) {
        Written then = written(each.getRequestTxn().getSuccessList());
        Written otherwise = written(each.getRequestTxn().getFailureList());
        then.puts.forEach(key -> put(all, key));
        otherwise.puts.stream()
            .filter(key -> !then.puts.contains(key))
            .forEach(key -> put(all, key));
        all.deletes.addAll(then.deletes);
        all.deletes.addAll(otherwise.deletes);
      }
    }
    for (RequestOp each : operations) {
      if (each.hasRequestPut()) {
        put(all, each.getRequestPut().getKey());
      }
    }
    return all;
  }

  private static void put(Written all, ByteString key) {
    byte[] bytes = key.toByteArray();
    if (!all.puts.add(key) || all.deletes.contains(bytes)) {
      throw EtcdError.DUPLICATE_KEY.refused();
    }
  }
}
