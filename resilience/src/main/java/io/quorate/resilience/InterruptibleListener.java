package io.quorate.resilience;

import io.grpc.Context;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.ServerCall;
import org.jspecify.annotations.Nullable;

/** Interrupts a server's handler thread when its call is cancelled or its deadline expires. */
final class InterruptibleListener<Q> extends SimpleForwardingServerCallListener<Q> {

  private volatile @Nullable Interruption running;
  private volatile boolean isStopped;

  InterruptibleListener(ServerCall.Listener<Q> listener) {
    super(listener);
  }

  /**
   * Interrupts the running handler, and any later one. Context cancellation alone is not enough:
   * gRPC delivers it on the server's executor, which is too late if all its threads are busy.
   * Thread-safe.
   */
  void stop() {
    isStopped = true;
    Interruption interruption = running;
    if (interruption != null) {
      interruption.interruptOnce();
    }
  }

  /** Covers client-streaming calls, whose handler runs for each message. */
  @Override
  public void onMessage(Q message) {
    handle(() -> super.onMessage(message));
  }

  /** Covers calls with a single request, whose handler runs on half-close. */
  @Override
  public void onHalfClose() {
    handle(super::onHalfClose);
  }

  private void handle(Runnable task) {
    Context context = Context.current();
    Interruption interruption = new Interruption();
    Context.CancellationListener stop = cancelled -> interruption.interruptOnce();
    running = interruption;
    if (isStopped) {
      interruption.interruptOnce();
    }
    context.addListener(stop, Runnable::run);
    try {
      task.run();
    } finally {
      context.removeListener(stop);
      interruption.end();
    }
  }
}
