package io.quorate.etcdsim.soak;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.quorate.etcd.api.Event;
import io.quorate.etcd.api.WatchCreateRequest;
import io.quorate.etcd.api.WatchGrpc;
import io.quorate.etcd.api.WatchRequest;
import io.quorate.etcd.api.WatchResponse;
import io.quorate.etcdsim.process.Nodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Watches all keys through the generated gRPC stubs, and resumes on the next node when its stream
 * fails. Only one stream is open at a time.
 */
final class StubWatcher implements AutoCloseable {
  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  private final Nodes nodes;
  private final Queue<Event> events = new ConcurrentLinkedQueue<>();
  private final AtomicInteger reconnections = new AtomicInteger();
  private final int first;
  private volatile long next = 2;
  private volatile boolean isClosed;

  StubWatcher(Nodes nodes, int node) {
    this.nodes = nodes;
    first = node;
    connect();
  }

  private void connect() {
    if (isClosed) {
      return;
    }
    StreamObserver<WatchRequest> stream =
        WatchGrpc.newStub(nodes.channel((first + reconnections.get()) % nodes.size()))
            .withWaitForReady()
            .watch(new Connection());
    stream.onNext(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(ALL)
                    .setRangeEnd(ALL)
                    .setStartRevision(next)
                    .setFragment(true))
            .build());
  }

  private final class Connection implements StreamObserver<WatchResponse> {
    private final List<Event> fragments = new ArrayList<>();

    @Override
    public void onNext(WatchResponse response) {
      fragments.addAll(response.getEventsList());
      if (!response.getFragment() && !fragments.isEmpty()) {
        events.addAll(fragments);
        next = fragments.getLast().getKv().getModRevision() + 1;
        fragments.clear();
      }
    }

    @Override
    public void onError(Throwable failure) {
      reconnections.incrementAndGet();
      connect();
    }

    @Override
    public void onCompleted() {
      onError(new IllegalStateException("completed"));
    }
  }

  List<Event> events() {
    return List.copyOf(events);
  }

  int reconnections() {
    return reconnections.get();
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
