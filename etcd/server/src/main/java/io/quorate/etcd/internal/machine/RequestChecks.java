package io.quorate.etcd.internal.machine;

import com.google.protobuf.ByteString;
import io.quorate.etcd.api.Compare;
import io.quorate.etcd.api.DeleteRangeRequest;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcd.api.RequestOp;
import io.quorate.etcd.api.TxnRequest;
import io.quorate.etcd.internal.store.KeyRange;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Stateless validation of requests, which runs before they are proposed. */
public final class RequestChecks {
  /** The default limit on the comparisons, and on the operations per branch, of a transaction. */
  public static final int TXN_OPERATIONS_MAX = 128;

  /** The default limit on the size of a command: 1.5 MiB. */
  public static final int REQUEST_BYTES_MAX = 3 << 19;

  private static final ByteString NO_END = ByteString.copyFrom(new byte[1]);

  private RequestChecks() {}

  private static void requireKey(ByteString key) {
    if (key.isEmpty()) {
      throw EtcdError.EMPTY_KEY.refused();
    }
  }

  /** Returns the command, or rejects it if it exceeds {@link #REQUEST_BYTES_MAX}. */
  public static byte[] requireSize(byte[] command) {
    return requireSize(command, REQUEST_BYTES_MAX);
  }

  /** Returns the command, or rejects it if it exceeds {@code bytesMax}. */
  public static byte[] requireSize(byte[] command, int bytesMax) {
    if (command.length > bytesMax) {
      throw EtcdError.REQUEST_TOO_LARGE.refused();
    }
    return command;
  }

  /**
   * Validates a request.
   *
   * @throws EtcdError.Refused if the request is invalid
   */
  public static void check(RangeRequest request) {
    requireKey(request.getKey());
    if (request.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
        || request.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED) {
      throw EtcdError.INVALID_SORT_OPTION.refused();
    }
  }

  /**
   * Validates a request.
   *
   * @throws EtcdError.Refused if the request is invalid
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
   * Validates a request.
   *
   * @throws EtcdError.Refused if the request is invalid
   */
  public static void check(DeleteRangeRequest request) {
    requireKey(request.getKey());
  }

  /**
   * Validates a request.
   *
   * @throws EtcdError.Refused if the request is invalid
   */
  public static void check(TxnRequest request) {
    checkWithin(request, TXN_OPERATIONS_MAX);
  }

  /** Validates a transaction with a custom limit in place of {@link #TXN_OPERATIONS_MAX}. */
  public static void checkWithin(TxnRequest request, int operationsMax) {
    check(request, operationsMax);
    checkWriteSet(request.getSuccessList());
    checkWriteSet(request.getFailureList());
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

  /** The keys that a list of operations may put, and the ranges that it may delete. */
  private record WriteSet(Set<ByteString> puts, KeyRanges deletes) {}

  /**
   * Computes the write set, and rejects a key that is put twice or is both put and deleted. Both
   * branches of a nested transaction may write the same key, since only one of them runs.
   */
  private static WriteSet checkWriteSet(List<RequestOp> operations) {
    WriteSet all = new WriteSet(new HashSet<>(), new KeyRanges());
    for (RequestOp each : operations) {
      if (each.hasRequestDeleteRange()) {
        DeleteRangeRequest delete = each.getRequestDeleteRange();
        // As in etcd, the deletion of an unbounded range does not count as a conflict.
        if (!delete.getRangeEnd().equals(NO_END)) {
          all.deletes.add(
              KeyRange.of(delete.getKey().toByteArray(), delete.getRangeEnd().toByteArray()));
        }
      }
    }
    for (RequestOp each : operations) {
      if (each.hasRequestTxn()) {
        WriteSet then = checkWriteSet(each.getRequestTxn().getSuccessList());
        WriteSet otherwise = checkWriteSet(each.getRequestTxn().getFailureList());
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

  private static void put(WriteSet all, ByteString key) {
    byte[] bytes = key.toByteArray();
    if (!all.puts.add(key) || all.deletes.contains(bytes)) {
      throw EtcdError.DUPLICATE_KEY.refused();
    }
  }
}
