package io.quorate.etcd.vectors;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import io.quorate.etcd.api.Event;
import io.quorate.etcd.api.WatchGrpc;
import io.quorate.etcd.api.WatchRequest;
import io.quorate.etcd.api.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A watch stream that checks its responses. Events are compared per watcher, because servers may
 * batch them differently.
 */
final class WatchClient implements StreamObserver<WatchResponse> {
  private static final int SECONDS_MAX = 60;

  /** The contents of a stream: responses without events, and the events of each watcher. */
  private record Seen(List<WatchResponse> responses, TreeMap<Long, List<Event>> events) {
    Seen() {
      this(new ArrayList<>(), new TreeMap<>());
    }

    void add(WatchResponse response) {
      if (response.getEventsCount() == 0) {
        responses.add(withoutIds(response));
      } else {
        events
            .computeIfAbsent(response.getWatchId(), id -> new ArrayList<>())
            .addAll(response.getEventsList());
      }
    }

    private static WatchResponse withoutIds(WatchResponse response) {
      WatchResponse.Builder same = response.toBuilder();
      same.getHeaderBuilder().clearClusterId().clearMemberId().clearRaftTerm();
      return same.build();
    }

    int size() {
      return responses.size() + events.values().stream().mapToInt(List::size).sum();
    }
  }

  private final BlockingQueue<WatchResponse> arrived = new LinkedBlockingQueue<>();
  private final StreamObserver<WatchRequest> requests;
  private final Seen seen = new Seen();
  private final Seen expected = new Seen();

  WatchClient(Channel channel) {
    requests = WatchGrpc.newStub(channel).watch(this);
  }

  void send(WatchRequest request) {
    requests.onNext(request);
  }

  void expect(WatchResponse response) {
    expected.add(response);
  }

  /**
   * Waits for the expected responses. Returns the mismatch, or an empty string if there is none.
   */
  String await() throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS_MAX);
    while (seen.size() < expected.size() && System.nanoTime() - end < 0) {
      WatchResponse next = arrived.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
      if (next != null) {
        seen.add(next);
      }
    }
    for (WatchResponse next = arrived.poll(); next != null; next = arrived.poll()) {
      seen.add(next);
    }
    return seen.equals(expected) ? "" : "got %s%nexpected %s".formatted(seen, expected);
  }

  void close() {
    requests.onCompleted();
  }

  @Override
  public void onNext(WatchResponse response) {
    arrived.add(response);
  }

  @Override
  public void onError(Throwable failed) {
    arrived.add(WatchResponse.newBuilder().setCancelReason(failed.toString()).build());
  }

  @Override
  public void onCompleted() {}
}
