package io.quorate.etcdsim.differential;

import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.quorate.etcd.api.Event;
import io.quorate.etcd.api.KeyValue;
import io.quorate.etcd.api.LeaseGrantResponse;
import io.quorate.etcd.api.LeaseGrpc;
import io.quorate.etcd.api.LeaseKeepAliveRequest;
import io.quorate.etcd.api.LeaseKeepAliveResponse;
import io.quorate.etcd.api.LeaseLeasesResponse;
import io.quorate.etcd.api.LeaseStatus;
import io.quorate.etcd.api.LeaseTimeToLiveResponse;
import io.quorate.etcd.api.ResponseHeader;
import io.quorate.etcd.api.WatchGrpc;
import io.quorate.etcd.api.WatchRequest;
import io.quorate.etcd.api.WatchResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/**
 * A client for one of the two compared servers. It removes legitimate differences from responses.
 */
final class ServerClient implements AutoCloseable {
  private static final int TIMEOUT_SECONDS = 20;

  private final ManagedChannel channel;

  ServerClient(ManagedChannel channel) {
    this.channel = channel;
  }

  /** A message in one line. */
  static String text(Object result) {
    return result instanceof Message message
        ? TextFormat.printer().emittingSingleLine(true).printToString(message)
        : result.toString();
  }

  /** Sends a request. The result is the normalised response, or the error's status and message. */
  <Q extends Message, R> CompletableFuture<Object> call(MethodDescriptor<Q, R> method, Q request) {
    CompletableFuture<Object> result = new CompletableFuture<>();
    ClientCalls.asyncUnaryCall(
        channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, SECONDS)),
        request,
        new First<R>(result));
    return result;
  }

  CompletableFuture<Object> renew(long lease) {
    CompletableFuture<Object> result = new CompletableFuture<>();
    StreamObserver<LeaseKeepAliveRequest> stream =
        LeaseGrpc.newStub(channel)
            .withDeadlineAfter(TIMEOUT_SECONDS, SECONDS)
            .leaseKeepAlive(new First<LeaseKeepAliveResponse>(result));
    stream.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    stream.onCompleted();
    return result;
  }

  /** Completes a future with the first response or error. */
  private record First<R>(CompletableFuture<Object> result) implements StreamObserver<R> {
    @Override
    public void onNext(R response) {
      result.complete(normalised((Message) response));
    }

    @Override
    public void onError(Throwable failed) {
      Status status = Status.fromThrowable(failed);
      result.complete(status.getCode() + ": " + status.getDescription());
    }

    @Override
    public void onCompleted() {}
  }

  private static Message normalised(Message message) {
    Message.Builder builder = message.toBuilder();
    var header = message.getDescriptorForType().findFieldByName("header");
    if (header != null && message.hasField(header)) {
      long revision = ((ResponseHeader) message.getField(header)).getRevision();
      builder.setField(header, ResponseHeader.newBuilder().setRevision(revision).build());
    }
    return switch (builder) {
      case LeaseTimeToLiveResponse.Builder ttl -> {
        // The remaining TTL depends on timing.
        if (ttl.getTTL() > 0 && ttl.getTTL() <= ttl.getGrantedTTL()) {
          ttl.setTTL(1);
        }
        List<ByteString> keys = new ArrayList<>(ttl.getKeysList());
        keys.sort(ByteString.unsignedLexicographicalComparator());
        yield ttl.clearKeys().addAllKeys(keys).build();
      }
      case LeaseLeasesResponse.Builder leases -> {
        List<LeaseStatus> all = new ArrayList<>(leases.getLeasesList());
        all.sort(Comparator.comparingLong(LeaseStatus::getID));
        yield leases.clearLeases().addAllLeases(all).build();
      }
      case LeaseGrantResponse.Builder granted ->
          granted.getID() > 100 ? granted.setID(100).build() : granted.build();
      default -> builder.build();
    };
  }

  /**
   * Opens a watch stream.
   *
   * @param arrivals released for each response
   */
  WatchRecorder watch(Semaphore arrivals) {
    return new WatchRecorder(arrivals);
  }

  /** Records the responses of a stream per watcher, regardless of how they were batched. */
  final class WatchRecorder implements StreamObserver<WatchResponse>, AutoCloseable {
    private final TreeMap<Long, List<Object>> transcript = new TreeMap<>();
    private final StreamObserver<WatchRequest> stream;
    private final Semaphore arrivals;
    private int sentinelEvents;

    /** The number of create requests that have no response yet. */
    private int waiting;

    WatchRecorder(Semaphore arrivals) {
      this.arrivals = arrivals;
      stream = WatchGrpc.newStub(channel).watch(this);
    }

    synchronized void send(WatchRequest request) {
      waiting += request.hasCreateRequest() ? 1 : 0;
      stream.onNext(request);
    }

    @Override
    public synchronized void onNext(WatchResponse response) {
      List<Object> all = transcript.computeIfAbsent(response.getWatchId(), id -> new ArrayList<>());
      if (response.getCreated() || response.getCanceled()) {
        waiting -= response.getCreated() ? 1 : 0;
        WatchResponse.Builder kept = response.toBuilder().clearEvents().clearHeader();
        if (response.getCreated()) {
          kept.getHeaderBuilder().setRevision(response.getHeader().getRevision());
        }
        all.add(kept.build());
      }
      for (Event event : response.getEventsList()) {
        if (!event.getKv().getKey().equals(Requests.SENTINEL_KEY)) {
          all.add(event);
        } else if (response.getWatchId() == Requests.SENTINEL_WATCH_ID
            && event.getType() == Event.EventType.PUT) {
          sentinelEvents++;
        }
      }
      arrivals.release();
    }

    synchronized boolean isAcknowledged() {
      return waiting == 0;
    }

    /** Returns the number of puts to the sentinel key that this stream has received. */
    synchronized int sentinelEvents() {
      return sentinelEvents;
    }

    /**
     * Returns all recorded responses as text. Omits the events of a key that was deleted at the
     * compacted revision, because etcd before 3.4.35 (etcd-io/etcd#18274) drops them at an
     * unpredictable time after the compaction.
     */
    synchronized String transcript(long compacted) {
      StringBuilder text = new StringBuilder();
      transcript.forEach((watcher, all) -> {
        text.append("\n  ").append(watcher).append(':');
        all.stream()
            .filter(each -> !isDropped(all, each, compacted))
            .forEach(each -> text.append(" [").append(text(each)).append(']'));
      });
      return text.toString();
    }

    private static boolean isDropped(List<Object> all, Object item, long compacted) {
      return item instanceof Event event
          && event.getKv().getModRevision() <= compacted
          && all.stream().anyMatch(other -> isDeletion(other, event.getKv()));
    }

    private static boolean isDeletion(Object item, KeyValue key) {
      return item instanceof Event event
          && event.getType() == Event.EventType.DELETE
          && event.getKv().getModRevision() == key.getModRevision()
          && event.getKv().getKey().equals(key.getKey());
    }

    @Override
    public void onError(Throwable failed) {
      onNext(
          WatchResponse.newBuilder()
              .setWatchId(-2)
              .setCanceled(true)
              .setCancelReason(Status.fromThrowable(failed).toString())
              .build());
    }

    @Override
    public void onCompleted() {}

    @Override
    public void close() {
      stream.onCompleted();
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
