package io.quorate.etcd.internal.server;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.quorate.etcd.api.SnapshotResponse;
import io.quorate.raft.StateMachine;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.Semaphore;

/**
 * An output stream that sends a snapshot to a gRPC client. Writes block under flow control. Not
 * thread-safe.
 */
final class SnapshotCall extends OutputStream {
  private static final int RESPONSE_BYTES = 64 << 10;

  private final ServerCallStreamObserver<SnapshotResponse> caller;
  private final Semaphore wakeups = new Semaphore(0);
  private long remaining;

  /**
   * Must be called before the service method returns, since gRPC accepts no handlers afterwards.
   */
  SnapshotCall(ServerCallStreamObserver<SnapshotResponse> caller) {
    this.caller = caller;
    caller.setOnReadyHandler(wakeups::release);
    caller.setOnCancelHandler(wakeups::release);
  }

  void send(StateMachine.View state) throws IOException {
    remaining = SnapshotFormat.bytes(state);
    BufferedOutputStream out = new BufferedOutputStream(this, RESPONSE_BYTES);
    SnapshotFormat.write(state, out);
    out.flush();
    caller.onCompleted();
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] source, int offset, int length) throws IOException {
    ByteString bytes = ByteString.copyFrom(source, offset, length);
    for (int from = 0; from < length; from += RESPONSE_BYTES) {
      send(bytes.substring(from, Math.min(length, from + RESPONSE_BYTES)));
    }
  }

  private void send(ByteString blob) throws IOException {
    while (!caller.isReady() && !caller.isCancelled()) {
      wakeups.acquireUninterruptibly();
    }
    if (caller.isCancelled()) {
      throw new IOException("the client has disconnected");
    }
    remaining -= blob.size();
    caller.onNext(SnapshotResponse.newBuilder().setRemainingBytes(remaining).setBlob(blob).build());
  }
}
