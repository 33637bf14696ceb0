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

/** One of the two servers. Its answers are normalised: what may differ is left out. */
final class Side implements AutoCloseable {
  private static final int PATIENCE_SECONDS = 20;

  private final ManagedChannel channel;

  Side(ManagedChannel channel) {
    this.channel = channel;
  }

  /** A message in one line. */
  static String text(Object answer) {
    return answer instanceof Message message
        ? TextFormat.printer().emittingSingleLine(true).printToString(message)
        : answer.toString();
  }

  /** Sends a request; the answer is a normalised message, or the status and its text. */
  <Q extends Message, R> CompletableFuture<Object> ask(MethodDescriptor<Q, R> method, Q request) {
    CompletableFuture<Object> answer = new CompletableFuture<>();
    ClientCalls.asyncUnaryCall(
        channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(PATIENCE_SECONDS, SECONDS)),
        request,
        new First<R>(answer));
    return answer;
  }

  CompletableFuture<Object> renew(long lease) {
    CompletableFuture<Object> answer = new CompletableFuture<>();
    StreamObserver<LeaseKeepAliveRequest> stream =
        LeaseGrpc.newStub(channel)
            .withDeadlineAfter(PATIENCE_SECONDS, SECONDS)
            .leaseKeepAlive(new First<LeaseKeepAliveResponse>(answer));
    stream.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
    stream.onCompleted();
    return answer;
  }

  /** Completes with the first answer. */
  private record First<R>(CompletableFuture<Object> answer) implements StreamObserver<R> {
    @Override
    public void onNext(R response) {
      answer.complete(normalised((Message) response));
    }

    @Override
    public void onError(Throwable failed) {
      Status status = Status.fromThrowable(failed);
      answer.complete(status.getCode() + ": " + status.getDescription());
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
        // A running time differs by what passed between the two.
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
   * Begins a stream.
   *
   * @param news released for each response
   */
  Watching watch(Semaphore news) {
    return new Watching(news);
  }

  /** What one stream has told about each watcher, however it was divided over responses. */
  final class Watching implements StreamObserver<WatchResponse>, AutoCloseable {
    private final TreeMap<Long, List<Object>> told = new TreeMap<>();
    private final StreamObserver<WatchRequest> stream;
    private final Semaphore news;
    private int lastEvents;

    /** Requests to create a watcher that are not answered yet. */
    private int waiting;

    Watching(Semaphore news) {
      this.news = news;
      stream = WatchGrpc.newStub(channel).watch(this);
    }

    synchronized void send(WatchRequest request) {
      waiting += request.hasCreateRequest() ? 1 : 0;
      stream.onNext(request);
    }

    @Override
    public synchronized void onNext(WatchResponse response) {
      List<Object> all = told.computeIfAbsent(response.getWatchId(), id -> new ArrayList<>());
      if (response.getCreated() || response.getCanceled()) {
        waiting -= response.getCreated() ? 1 : 0;
        WatchResponse.Builder kept = response.toBuilder().clearEvents().clearHeader();
        if (response.getCreated()) {
          kept.getHeaderBuilder().setRevision(response.getHeader().getRevision());
        }
        all.add(kept.build());
      }
      for (Event event : response.getEventsList()) {
        if (!event.getKv().getKey().equals(Requests.LAST_KEY)) {
          all.add(event);
        } else if (response.getWatchId() == Requests.LAST_ID
            && event.getType() == Event.EventType.PUT) {
          lastEvents++;
        }
      }
      news.release();
    }

    synchronized boolean isAnswered() {
      return waiting == 0;
    }

    /** How often the watcher of the last key has seen it written. */
    synchronized int lastEvents() {
      return lastEvents;
    }

    /**
     * All that was told, in one text. A key that was deleted in the compacted revision is left out
     * there: before its change 18274, which is in 3.4.35, etcd drops it some time after the
     * compaction.
     */
    synchronized String told(long compacted) {
      StringBuilder text = new StringBuilder();
      told.forEach(
          (watcher, all) -> {
            text.append("\n  ").append(watcher).append(':');
            all.stream()
                .filter(each -> !isDropped(all, each, compacted))
                .forEach(each -> text.append(" [").append(text(each)).append(']'));
          });
      return text.toString();
    }

    private static boolean isDropped(List<Object> all, Object told, long compacted) {
      return told instanceof Event event
          && event.getKv().getModRevision() <= compacted
          && all.stream().anyMatch(other -> isDeletion(other, event.getKv()));
    }

    private static boolean isDeletion(Object told, KeyValue key) {
      return told instanceof Event event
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
