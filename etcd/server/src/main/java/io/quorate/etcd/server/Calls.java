package io.quorate.etcd.server;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.etcd.api.ResponseHeader;
import io.quorate.etcd.machine.EtcdError;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What all services have in common: headers, and how calls end. */
final class Calls {
  private static final Logger log = LoggerFactory.getLogger(Calls.class);

  private final LongSupplier cluster;
  private final long member;
  private final LongSupplier term;

  Calls(LongSupplier cluster, long member, LongSupplier term) {
    this.cluster = cluster;
    this.member = member;
    this.term = term;
  }

  /** The header of a response, complete. */
  ResponseHeader header(ResponseHeader revision) {
    return header(revision.getRevision());
  }

  ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder()
        .setClusterId(cluster.getAsLong())
        .setMemberId(member)
        .setRevision(revision)
        .setRaftTerm(term.getAsLong())
        .build();
  }

  /** Completes when the client of a call has gone. */
  static CompletableFuture<Void> gone(StreamObserver<?> caller) {
    CompletableFuture<Void> gone = new CompletableFuture<>();
    ((ServerCallStreamObserver<?>) caller).setOnCancelHandler(() -> gone.complete(null));
    return gone;
  }

  /** Ends a call with one response, or with the reason why there is none. */
  <T> void answer(StreamObserver<T> caller, Supplier<CompletableFuture<T>> call) {
    answer(caller, call, Calls::error);
  }

  /**
   * The same for a service that is itself a client of the others: as in etcd, only the text of
   * their errors is passed on.
   */
  <T> void answerAsClient(StreamObserver<T> caller, Supplier<CompletableFuture<T>> call) {
    answer(
        caller,
        call,
        failed ->
            Status.UNKNOWN
                .withDescription(Status.fromThrowable(error(failed)).getDescription())
                .asException());
  }

  private static <T> void answer(
      StreamObserver<T> caller,
      Supplier<CompletableFuture<T>> call,
      Function<Throwable, Throwable> error) {
    CompletableFuture<T> response;
    try {
      response = call.get();
    } catch (RuntimeException refused) {
      response = CompletableFuture.failedFuture(refused);
    }
    var unused =
        response.whenComplete(
            (answer, failed) -> {
              if (failed == null) {
                caller.onNext(answer);
                caller.onCompleted();
              } else {
                caller.onError(error.apply(failed));
              }
            });
  }

  /** The status of a call that has failed; a failure that nobody expects is logged. */
  static Throwable error(Throwable failed) {
    Throwable why = failed instanceof CompletionException ? failed.getCause() : failed;
    if (why instanceof EtcdError.Refused refused) {
      return refused.why().exception();
    }
    if (why instanceof StatusRuntimeException answer) {
      return answer;
    }
    log.error("etcd.call.failed", why);
    return Status.INTERNAL.withDescription("internal error: see the log of the node").asException();
  }
}
