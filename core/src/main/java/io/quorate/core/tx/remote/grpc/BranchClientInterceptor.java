package io.quorate.core.tx.remote.grpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.ForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.core.internal.tx.call.Exchange;
import io.quorate.core.internal.tx.call.ExchangeLog;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Receipt;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.remote.TraceHeaders;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Adds a branch's headers to outgoing calls, and records their results; see {@link TxGrpc#attach}.
 */
record BranchClientInterceptor(BranchRef ref, TraceHeaders trace) implements ClientInterceptor {

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    return new ForwardingClientCall.SimpleForwardingClientCall<>(next.newCall(method, options)) {
      private volatile ExchangeLog.@Nullable Entry entry;

      // Records the result, because a call can fail before its first message is sent.
      private volatile Consumer<ExchangeLog.Entry> closed = sent -> {};

      @Override
      public void sendMessage(Q message) {
        if (entry == null) {
          Object payload = message instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : message;
          entry =
              Attempt.begin(
                  ref,
                  Exchange.Request.remote(
                      String.valueOf(next.authority()), method.getFullMethodName(), payload));
          closed.accept(entry);
        }
        super.sendMessage(message);
      }

      @Override
      public void start(Listener<A> listener, Metadata headers) {
        TxMetadata.write(ref, headers);
        trace
            .of(ref)
            .forEach((name, value) -> {
              Metadata.Key<String> key = TxMetadata.key(name);
              if (!headers.containsKey(key)) {
                headers.put(key, value);
              }
            });
        super.start(
            new ForwardingClientCallListener.SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                closed = sent -> end(sent, status, trailers);
                Optional.ofNullable(entry).ifPresent(closed);
                super.onClose(status, trailers);
              }
            },
            headers);
      }
    };
  }

  private void end(ExchangeLog.Entry entry, Status status, Metadata trailers) {
    Verdict verdict =
        status.isOk()
            ? new Verdict.Ok(new byte[0])
            : TxGrpc.verdictOf(status.asRuntimeException(trailers));
    entry.end(
        verdict instanceof Verdict.Ongoing
            ? 425
            : verdict instanceof Verdict.Conflict ? 409 : httpStatus(status),
        Receipt.parse(trailers.get(TxMetadata.RECEIPT), ref).orElse(null),
        verdict);
  }

  /** Maps a status as in {@code google/rpc/code.proto}, except that retryable ones are all 500. */
  private static int httpStatus(Status status) {
    return switch (status.getCode()) {
      case OK -> 200;
      case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
      case UNAUTHENTICATED -> 401;
      case PERMISSION_DENIED -> 403;
      case NOT_FOUND -> 404;
      case ALREADY_EXISTS, ABORTED -> 409;
      default -> 500;
    };
  }
}
