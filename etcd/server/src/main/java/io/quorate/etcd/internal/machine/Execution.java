package io.quorate.etcd.internal.machine;

import io.quorate.etcd.api.DeleteRangeRequest;
import io.quorate.etcd.api.DeleteRangeResponse;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.PutResponse;
import io.quorate.etcd.api.RequestOp;
import io.quorate.etcd.api.ResponseHeader;
import io.quorate.etcd.api.ResponseOp;
import io.quorate.etcd.api.TxnRequest;
import io.quorate.etcd.api.TxnResponse;
import io.quorate.etcd.internal.store.Changes;
import io.quorate.etcd.internal.store.KeyRange;
import io.quorate.etcd.internal.store.Store;
import io.quorate.etcd.internal.store.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Executes one put, delete or transaction. Writes are staged in {@link Changes}, which the caller
 * commits only on success, so a rejected request never takes partial effect.
 */
final class Execution {
  private final Changes changes;
  private final LongPredicate leaseExists;

  /**
   * Creates the execution of one request.
   *
   * @param leaseExists tests whether a lease id exists
   */
  Execution(Changes changes, LongPredicate leaseExists) {
    this.changes = changes;
    this.leaseExists = leaseExists;
  }

  private ResponseHeader header() {
    return Ranges.header(changes.store());
  }

  PutResponse put(PutRequest request) {
    requireLease(request);
    requireKey(request);
    return write(request);
  }

  private void requireLease(PutRequest request) {
    if (request.getLease() != 0 && !leaseExists.test(request.getLease())) {
      throw EtcdError.LEASE_NOT_FOUND.refused();
    }
  }

  private void requireKey(PutRequest request) {
    if ((request.getIgnoreValue() || request.getIgnoreLease())
        && changes.store().get(request.getKey().toByteArray()) == null) {
      throw EtcdError.KEY_NOT_FOUND.refused();
    }
  }

  private PutResponse write(PutRequest request) {
    byte[] key = request.getKey().toByteArray();
    requireKey(request); // An earlier operation of the transaction may have deleted it.
    Version before = changes.store().get(key);
    changes.put(
        key,
        request.getIgnoreValue() && before != null
            ? before.value()
            : request.getValue().toByteArray(),
        request.getIgnoreLease() && before != null ? before.lease() : request.getLease());
    PutResponse.Builder response = PutResponse.newBuilder().setHeader(header());
    if (request.getPrevKv() && before != null) {
      response.setPrevKv(Ranges.keyValue(before, false));
    }
    return response.build();
  }

  DeleteRangeResponse delete(DeleteRangeRequest request) {
    List<Version> deleted =
        changes.delete(
            KeyRange.of(request.getKey().toByteArray(), request.getRangeEnd().toByteArray()));
    DeleteRangeResponse.Builder response =
        DeleteRangeResponse.newBuilder().setHeader(header()).setDeleted(deleted.size());
    if (request.getPrevKv()) {
      deleted.forEach(each -> response.addPrevKvs(Ranges.keyValue(each, false)));
    }
    return response.build();
  }

  TxnResponse txn(TxnRequest request) {
    Store before = changes.store();
    Decision decision = decide(before, request);
    decision.visit(each -> {
      if (each.hasRequestPut()) {
        requireKey(each.getRequestPut());
        requireLease(each.getRequestPut());
      }
    });
    decision.visit(each -> {
      if (each.hasRequestRange()) {
        requireRevision(before, each.getRequestRange().getRevision());
      }
    });
    return execute(decision).setHeader(header()).build();
  }

  private static void requireRevision(Store store, long revision) {
    if (revision > store.revision()) {
      throw EtcdError.FUTURE_REVISION.refused();
    }
    if (revision != 0 && revision < store.compacted()) {
      throw EtcdError.COMPACTED.refused();
    }
  }

  /**
   * The branch chosen for a transaction and for its nested transactions. All comparisons are
   * evaluated before the first write.
   *
   * @param inner for each operation, its decision if it is a nested transaction, otherwise null
   */
  private record Decision(
      boolean succeeded, List<RequestOp> operations, List<@Nullable Decision> inner) {

    void visit(Consumer<RequestOp> visitor) {
      for (int i = 0; i < operations.size(); i++) {
        Decision nested = inner.get(i);
        if (nested == null) {
          visitor.accept(operations.get(i));
        } else {
          nested.visit(visitor);
        }
      }
    }
  }

  private static Decision decide(Store store, TxnRequest request) {
    boolean succeeded =
        request.getCompareList().stream().allMatch(each -> Comparisons.holds(store, each));
    List<RequestOp> operations = succeeded ? request.getSuccessList() : request.getFailureList();
    List<@Nullable Decision> inner = new ArrayList<>();
    for (RequestOp each : operations) {
      inner.add(each.hasRequestTxn() ? decide(store, each.getRequestTxn()) : null);
    }
    return new Decision(succeeded, operations, inner);
  }

  private TxnResponse.Builder execute(Decision decision) {
    TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(decision.succeeded);
    for (int i = 0; i < decision.operations.size(); i++) {
      RequestOp each = decision.operations.get(i);
      Decision inner = decision.inner.get(i);
      ResponseOp.Builder result = response.addResponsesBuilder();
      if (inner != null) {
        result.setResponseTxn(execute(inner).setHeader(ResponseHeader.getDefaultInstance()));
      } else if (each.hasRequestPut()) {
        result.setResponsePut(write(each.getRequestPut()));
      } else if (each.hasRequestDeleteRange()) {
        result.setResponseDeleteRange(delete(each.getRequestDeleteRange()));
      } else {
        result.setResponseRange(Ranges.range(changes.store(), each.getRequestRange()));
      }
    }
    return response;
  }
}
