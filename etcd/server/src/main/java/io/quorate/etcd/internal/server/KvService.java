package io.quorate.etcd.internal.server;

import com.google.protobuf.Parser;
import io.grpc.stub.StreamObserver;
import io.quorate.etcd.api.CompactionRequest;
import io.quorate.etcd.api.CompactionResponse;
import io.quorate.etcd.api.DeleteRangeRequest;
import io.quorate.etcd.api.DeleteRangeResponse;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.PutResponse;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcd.api.RangeResponse;
import io.quorate.etcd.api.RequestOp;
import io.quorate.etcd.api.TxnRequest;
import io.quorate.etcd.api.TxnResponse;
import io.quorate.etcd.internal.ServerOptions;
import io.quorate.etcd.internal.machine.Command;
import io.quorate.etcd.internal.machine.EtcdMachine;
import io.quorate.etcd.internal.machine.EtcdState;
import io.quorate.etcd.internal.machine.Group;
import io.quorate.etcd.internal.machine.Quota;
import io.quorate.etcd.internal.machine.Ranges;
import io.quorate.etcd.internal.machine.RequestChecks;
import io.quorate.etcd.internal.machine.Result;
import io.quorate.etcd.internal.store.Store;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Implements etcd's KV service. Writes go through the Raft log. Reads use an immutable {@link
 * Store}, so they can run while later commands are applied.
 */
final class KvService extends KVGrpc.KVImplBase {
  private final EtcdMachine machine;
  private final Group group;
  private final Calls calls;
  private final SpaceGuard quota;
  private final Executor readers;
  private final ServerOptions options;

  /**
   * Creates the service.
   *
   * @param readers runs range scans and read-only transactions, which may be slow
   */
  KvService(
      EtcdMachine machine,
      Group group,
      Calls calls,
      SpaceGuard quota,
      Executor readers,
      ServerOptions options) {
    this.options = options;
    this.machine = machine;
    this.group = group;
    this.calls = calls;
    this.quota = quota;
    this.readers = readers;
  }

  private <T> CompletableFuture<T> propose(long growthBytes, byte[] command, Parser<T> parser) {
    return quota
        .propose(growthBytes, RequestChecks.requireSize(command, options.requestBytesMax()))
        .thenApply(result -> Result.read(result, parser));
  }

  /**
   * Runs a query against the latest store.
   *
   * @param isSerializable true for a serializable read, which may be stale; false for a
   *     linearizable read
   * @param executor runs the query: inline for a single key, otherwise {@code readers}
   */
  private <T> CompletableFuture<T> read(
      boolean isSerializable, Executor executor, Function<Store, T> query) {
    CompletableFuture<Store> store =
        isSerializable
            ? CompletableFuture.completedFuture(machine.keys().latest())
            : group.read(() -> machine.keys().latest());
    return store.thenApplyAsync(snapshot -> query(snapshot, query), executor);
  }

  /**
   * Runs a query, and retries it on the latest store if a compaction ran concurrently. Compaction
   * unlinks old versions in place, so the first result could silently lack keys.
   */
  private <T> T query(Store store, Function<Store, T> query) {
    T found = query.apply(store);
    Store latest = machine.keys().latest();
    return latest.compacted() == store.compacted() ? found : query(latest, query);
  }

  @Override
  public void range(RangeRequest request, StreamObserver<RangeResponse> caller) {
    calls.respond(
        caller,
        () -> {
          RequestChecks.check(request);
          Executor executor = request.getRangeEnd().isEmpty() ? Runnable::run : readers;
          return read(request.getSerializable(), executor, store -> range(store, request));
        });
  }

  private RangeResponse range(Store store, RangeRequest request) {
    RangeResponse found = Ranges.range(store, request);
    return found.toBuilder().setHeader(calls.header(found.getHeader())).build();
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> caller) {
    calls.respond(
        caller,
        () -> {
          RequestChecks.check(request);
          return propose(Quota.bytesOf(request), Command.of(request), PutResponse.parser())
              .thenApply(
                  done -> done.toBuilder().setHeader(calls.header(done.getHeader())).build());
        });
  }

  @Override
  public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> caller) {
    calls.respond(
        caller,
        () -> {
          RequestChecks.check(request);
          return propose(0, Command.of(request), DeleteRangeResponse.parser())
              .thenApply(
                  done -> done.toBuilder().setHeader(calls.header(done.getHeader())).build());
        });
  }

  @Override
  public void txn(TxnRequest request, StreamObserver<TxnResponse> caller) {
    calls.respond(
        caller,
        () -> {
          RequestChecks.checkWithin(request, options.txnOperationsMax());
          CompletableFuture<TxnResponse> done =
              operations(request).allMatch(each -> each.hasRequestRange())
                  ? read(isSerializable(request), readers, store -> EtcdState.read(store, request))
                  : propose(Quota.bytesOf(request), Command.of(request), TxnResponse.parser());
          return done.thenApply(response ->
              response.toBuilder().setHeader(calls.header(response.getHeader())).build());
        });
  }

  private static boolean isSerializable(TxnRequest request) {
    return operations(request).allMatch(each -> each.getRequestRange().getSerializable());
  }

  /** Returns the operations of both branches, with nested transactions flattened. */
  private static Stream<RequestOp> operations(TxnRequest request) {
    return Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream())
        .flatMap(each -> each.hasRequestTxn() ? operations(each.getRequestTxn()) : Stream.of(each));
  }

  @Override
  public void compact(CompactionRequest request, StreamObserver<CompactionResponse> caller) {
    calls.respond(
        caller,
        () ->
            propose(0, Command.of(request), CompactionResponse.parser())
                .thenApply(
                    done -> done.toBuilder().setHeader(calls.header(done.getHeader())).build()));
  }
}
