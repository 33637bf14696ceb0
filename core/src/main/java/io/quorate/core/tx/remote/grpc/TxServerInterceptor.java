package io.quorate.core.tx.remote.grpc;

import static java.util.Objects.requireNonNull;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.remote.MalformedHeaderException;

/** Reads the branch from calls; see {@link TxGrpc#serverInterceptor}. */
final class TxServerInterceptor implements ServerInterceptor {

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (!TxMetadata.hasTxHeaders(headers)) {
      return next.startCall(call, headers);
    }
    BranchRef ref;
    try {
      ref = TxMetadata.read(headers);
    } catch (MalformedHeaderException malformed) {
      call.close(Status.INVALID_ARGUMENT.withDescription(malformed.getMessage()), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    Context inBranch = Context.current().withValue(TxGrpc.CURRENT, ref);
    Attempt attempt = Attempt.ofServer(ref);
    ServerCall<Q, A> withReceipt =
        new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
          @Override
          public void close(Status status, Metadata trailers) {
            if (attempt.exchanges().isEmpty()) {
              super.close(status, trailers);
              return;
            }
            Verdict claim =
                status.isOk()
                    ? new Verdict.Ok(new byte[0])
                    : TxGrpc.verdictOf(status.asRuntimeException(trailers));
            Verdict verdict = attempt.confirm(claim);
            StatusRuntimeException other = verdict.equals(claim) ? null : TxGrpc.failureOf(verdict);
            // The service may reuse its trailers, as those of a constant exception.
            Metadata all = new Metadata();
            all.merge(other == null ? trailers : requireNonNull(other.getTrailers()));
            all.discardAll(TxMetadata.RECEIPT);
            attempt
                .receipt()
                .ifPresent(receipt -> all.put(TxMetadata.RECEIPT, receipt.format(ref)));
            super.close(other == null ? status : other.getStatus(), all);
          }
        };
    // The context is cancelled when the call ends, in whichever way.
    inBranch.addListener(ended -> attempt.close(), Runnable::run);
    return Contexts.interceptCall(inBranch, withReceipt, headers, next);
  }
}
