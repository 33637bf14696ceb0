package io.quorate.demo.service;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.remote.BranchHandler;
import io.quorate.core.tx.remote.grpc.TxGrpc;
import io.quorate.demo.runtime.Telemetry;
import io.quorate.demo.wire.Ack;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Function;
import javax.sql.DataSource;

/**
 * Handles a participant's gRPC calls idempotently. Each call runs in one local transaction, guarded
 * by a {@link Barrier}, and a duplicate call receives the original response. Thread-safe.
 */
final class IdempotentCalls {
  private final DataSource database;
  private final Barrier barrier;
  private final Telemetry telemetry;

  /** The business logic of a call, which runs in the local transaction. */
  @FunctionalInterface
  interface Work<A extends Message> {
    A run(Connection sql) throws SQLException;
  }

  IdempotentCalls(DataSource database, Barrier barrier, Telemetry telemetry) {
    this.telemetry = telemetry;
    this.database = database;
    this.barrier = barrier;
  }

  /** Runs the work unless the current call is a duplicate, and sends the response. */
  <A extends Message> void serve(StreamObserver<A> client, Parser<A> parser, Work<A> work) {
    serve(client, parser, work, Duration.ZERO);
  }

  /**
   * Like {@link #serve(StreamObserver, Parser, Work)}, but delays the response after the commit.
   */
  <A extends Message> void serve(
      StreamObserver<A> client, Parser<A> parser, Work<A> work, Duration responseDelay) {
    respond(
        client,
        parser,
        ref -> barrier.execute(database, ref, sql -> work.run(sql).toByteArray()),
        responseDelay);
  }

  /** Passes the call to a TCC participant, which has a barrier of its own. */
  void serve(StreamObserver<Ack> client, BranchHandler participant, Message request) {
    Function<BranchRef, Verdict> call =
        ref -> {
          try {
            return participant.handle(ref, request.toByteArray());
          } catch (Exception failed) {
            return Verdict.Unknown.of(failed);
          }
        };
    respond(client, Ack.parser(), call, Duration.ZERO);
  }

  private <A extends Message> void respond(
      StreamObserver<A> client,
      Parser<A> parser,
      Function<BranchRef, Verdict> transaction,
      Duration responseDelay) {
    try {
      BranchRef ref = branch();
      Verdict verdict = telemetry.inDatabaseSpan(() -> transaction.apply(ref));
      sleep(responseDelay);
      A response = parser.parseFrom(TxGrpc.resultOf(verdict));
      client.onNext(response);
      client.onCompleted();
    } catch (StatusRuntimeException failure) {
      client.onError(failure);
    } catch (InvalidProtocolBufferException malformed) {
      client.onError(Status.DATA_LOSS.withCause(malformed).asRuntimeException());
    }
  }

  /** Returns the transaction branch of the current gRPC call, or fails with INVALID_ARGUMENT. */
  static BranchRef branch() {
    return TxGrpc.current()
        .orElseThrow(() ->
            Status.INVALID_ARGUMENT
                .withDescription(
                    "the call has no branch headers; call this method from a saga step")
                .asRuntimeException());
  }

  static void sleep(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
