package io.quorate.etcd.server;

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
import io.quorate.etcd.machine.Command;
import io.quorate.etcd.machine.EtcdMachine;
import io.quorate.etcd.machine.EtcdState;
import io.quorate.etcd.machine.Group;
import io.quorate.etcd.machine.Quota;
import io.quorate.etcd.machine.Ranges;
import io.quorate.etcd.machine.RequestChecks;
import io.quorate.etcd.machine.Result;
import io.quorate.etcd.store.Store;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;

/** Keys. Reads use the latest state beside the applying of further commands. */
final class KvService extends KVGrpc.KVImplBase {
  private final EtcdMachine machine;
  private final Group group;
  private final Calls calls;
  private final SpaceGuard quota;
  private final Executor readers;
  private final ServerOptions options;

  /**
   * The service.
   *
   * @param readers runs what may take long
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
   * Reads.
   *
   * @param isLocal whether this member's state is enough, however old
   * @param by where the answer is looked up: a single key at once, more beside other work
   */
  private <T> CompletableFuture<T> read(boolean isLocal, Executor by, Function<Store, T> answer) {
    CompletableFuture<Store> store =
        isLocal
            ? CompletableFuture.completedFuture(machine.keys().latest())
            : group.read(() -> machine.keys().latest());
    return store.thenApplyAsync(kept -> answer(kept, answer), by);
  }

  /** A compaction may take away what a read of an old revision has to find: then it reads again. */
  private <T> T answer(Store store, Function<Store, T> answer) {
    T found = answer.apply(store);
    Store latest = machine.keys().latest();
    return latest.compacted() == store.compacted() ? found : answer(latest, answer);
  }

  @Override
  public void range(RangeRequest request, StreamObserver<RangeResponse> caller) {
    calls.answer(
        caller,
        () -> {
          RequestChecks.check(request);
          Executor by = request.getRangeEnd().isEmpty() ? Runnable::run : readers;
          return read(request.getSerializable(), by, store -> range(store, request));
        });
  }

  private RangeResponse range(Store store, RangeRequest request) {
    RangeResponse found = Ranges.range(store, request);
    return found.toBuilder().setHeader(calls.header(found.getHeader())).build();
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> caller) {
    calls.answer(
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
    calls.answer(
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
    calls.answer(
        caller,
        () -> {
          RequestChecks.checkWithin(request, options.txnOperationsMax());
          CompletableFuture<TxnResponse> done =
              ranges(request).allMatch(each -> each.hasRequestRange())
                  ? read(isLocal(request), readers, store -> EtcdState.read(store, request))
                  : propose(Quota.bytesOf(request), Command.of(request), TxnResponse.parser());
          return done.thenApply(
              response ->
                  response.toBuilder().setHeader(calls.header(response.getHeader())).build());
        });
  }

  private static boolean isLocal(TxnRequest request) {
    return ranges(request).allMatch(each -> each.getRequestRange().getSerializable());
  }

  /** The operations of a transaction and of those within it. */
  private static Stream<RequestOp> ranges(TxnRequest request) {
    return Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream())
        .flatMap(each -> each.hasRequestTxn() ? ranges(each.getRequestTxn()) : Stream.of(each));
  }

  @Override
  public void compact(CompactionRequest request, StreamObserver<CompactionResponse> caller) {
    calls.answer(
        caller,
        () ->
            propose(0, Command.of(request), CompactionResponse.parser())
                .thenApply(
                    done -> done.toBuilder().setHeader(calls.header(done.getHeader())).build()));
  }
}
