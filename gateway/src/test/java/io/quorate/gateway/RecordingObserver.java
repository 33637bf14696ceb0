package io.quorate.gateway;

import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.quorate.gateway.shop.Item;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;

/** Records each received item's name in a queue, followed by "end" or the stream's error. */
final class RecordingObserver implements ClientResponseObserver<Object, Item> {
  private final BlockingQueue<String> received;
  boolean usesManualFlowControl;
  @Nullable ClientCallStreamObserver<Object> call;

  RecordingObserver(BlockingQueue<String> received) {
    this.received = received;
  }

  @Override
  public void beforeStart(ClientCallStreamObserver<Object> started) {
    call = started;
    if (usesManualFlowControl) {
      started.disableAutoRequestWithInitial(0);
    }
  }

  @Override
  public void onNext(Item item) {
    received.add(item.getName());
  }

  @Override
  public void onError(Throwable problem) {
    received.add(problem.toString());
  }

  @Override
  public void onCompleted() {
    received.add("end");
  }
}
