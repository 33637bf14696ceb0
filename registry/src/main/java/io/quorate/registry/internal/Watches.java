package io.quorate.registry.internal;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.quorate.core.retry.Retry;
import io.quorate.core.time.Timers;
import io.quorate.etcd.api.Event;
import io.quorate.etcd.api.WatchCancelRequest;
import io.quorate.etcd.api.WatchCreateRequest;
import io.quorate.etcd.api.WatchGrpc;
import io.quorate.etcd.api.WatchProgressRequest;
import io.quorate.etcd.api.WatchRequest;
import io.quorate.etcd.api.WatchResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All watchers of a process, on one stream. However the stream ends, it is opened again, and each
 * watcher goes on after the last revision whose events it was given: nothing else moves that
 * revision, so no event is lost or told twice. A member that has sent nothing for a while is asked
 * for its progress; without an answer it is left, and the next one is tried.
 *
 * <p>Used on the {@link EventLoop}.
 */
public final class Watches implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Watches.class);
  private static final Retry PAUSES =
      new Retry(Duration.ofMillis(100), Duration.ofSeconds(5), Integer.MAX_VALUE, 1);

  /** A stream is asked after so many times of silence, however many other answers there are. */
  private static final int ASK_AT_LEAST = 4;

  /** What a watcher is told. */
  public interface Listener {
    /**
     * Keys have changed.
     *
     * @param events all those of one or more revisions, in order
     */
    void changed(List<Event> events);

    /** Whether changes are told without delay from now on. */
    void connected(boolean isConnected);

    /**
     * The history that is missing here does not exist any more: the keys have to be read again. The
     * watcher has ended.
     */
    void lost(String why);
  }

  /** A watcher. */
  public final class Watcher implements AutoCloseable {
    private final long id;
    private final ByteString key;
    private final ByteString end;
    private final Listener listener;

    /** The first revision whose events were not given to the listener. */
    private long next;

    private boolean isConnected;

    /** Whether the listener knows that. */
    private boolean isTold;

    /** Events of a response that came in parts. */
    private final List<Event> parts = new ArrayList<>();

    private Watcher(long id, ByteString key, ByteString end, long next, Listener listener) {
      this.id = id;
      this.key = key;
      this.end = end;
      this.next = next;
      this.listener = listener;
    }

    private WatchRequest request() {
      return WatchRequest.newBuilder()
          .setCreateRequest(
              WatchCreateRequest.newBuilder()
                  .setWatchId(id)
                  .setKey(key)
                  .setRangeEnd(end)
                  .setStartRevision(next)
                  .setFragment(true))
          .build();
    }

    private void connected(boolean now) {
      if (isConnected != now || !isTold) {
        isConnected = now;
        isTold = true;
        listener.connected(now);
      }
    }

    private void lost(String why) {
      watchers.remove(id);
      connected(false);
      listener.lost(why);
    }

    /** Ends it; its listener is not called any more. */
    @Override
    public void close() {
      if (watchers.remove(id) != null && stream != null) {
        stream.send(
            WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
                .build());
      }
    }
  }

  private final EventLoop loop;
  private final EtcdClient client;
  private final Duration silence;
  private final Map<Long, Watcher> watchers = new LinkedHashMap<>();
  private long lastId;
  private int failures;

  /** The present stream; null while there is none. */
  private @Nullable Stream stream;

  /** Whether a stream is being opened, now or after a pause. */
  private boolean isOpening;

  private boolean isClosed;

  /**
   * No watchers.
   *
   * @param silence how long a member may send nothing before it is taken for dead
   */
  public Watches(EventLoop loop, EtcdClient client, Duration silence) {
    this.loop = loop;
    this.client = client;
    this.silence = silence;
  }

  /**
   * Watches keys.
   *
   * @param end as in etcd's API: exclusive; empty for one key
   * @param from the first revision that the listener has not seen
   */
  public Watcher watch(ByteString key, ByteString end, long from, Listener listener) {
    lastId++;
    Watcher watcher = new Watcher(lastId, key, end, from, listener);
    watchers.put(watcher.id, watcher);
    if (stream != null) {
      stream.send(watcher.request());
    } else {
      open();
    }
    return watcher;
  }

  private void open() {
    if (isOpening || isClosed || watchers.isEmpty()) {
      return;
    }
    isOpening = true;
    var unused =
        client
            .member()
            .whenComplete(
                (member, failed) -> {
                  isOpening = false;
                  if (failed != null) {
                    openLater();
                  } else if (!isClosed) {
                    begin(new Stream(member));
                  }
                });
  }

  private void begin(Stream opened) {
    stream = opened;
    opened.begin();
    for (Watcher each : List.copyOf(watchers.values())) {
      opened.send(each.request());
    }
  }

  private void openLater() {
    if (!isClosed) {
      isOpening = true;
      failures++;
      loop.again(
          PAUSES,
          failures,
          () -> {
            isOpening = false;
            open();
          });
    }
  }

  /** Ends all watchers; they are told that no change arrives any more. */
  @Override
  public void close() {
    isClosed = true;
    List<Watcher> all = List.copyOf(watchers.values());
    watchers.clear();
    all.forEach(each -> each.connected(false));
    if (stream != null) {
      stream.end("closed");
      stream = null;
    }
  }

  /** One stream, from its opening to its end. */
  private final class Stream implements StreamObserver<WatchResponse> {
    private final EtcdClient.Member member;
    private final ClientCall<WatchRequest, WatchResponse> call;
    private final long sinceNanos = loop.nanos();
    private @Nullable StreamObserver<WatchRequest> requests;
    private Timers.Timer check = () -> {};
    private long heardNanos = sinceNanos;

    /** The watchers whose creation was not answered yet; that happens in their order. */
    private final Deque<Long> asked = new ArrayDeque<>();

    /** Whether the member was asked for a sign of life, and has not answered yet. */
    private boolean isAsked;

    Stream(EtcdClient.Member member) {
      this.member = member;
      // An event is taken on the thread on which it arrives: another one would have to wake first.
      call =
          member
              .channel()
              .newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT.withExecutor(Runnable::run));
    }

    void begin() {
      requests = ClientCalls.asyncBidiStreamingCall(call, this);
      checkLater();
    }

    void send(WatchRequest request) {
      if (requests != null) {
        if (request.hasCreateRequest()) {
          asked.add(request.getCreateRequest().getWatchId());
        }
        requests.onNext(request);
      }
    }

    void end(String why) {
      check.cancel();
      call.cancel(why, null);
    }

    private void checkLater() {
      long quietNanos = quietNanos();
      long left = isAsked ? silence.toNanos() - quietNanos : askAfterNanos() - quietNanos;
      check = loop.after(Duration.ofNanos(Math.max(0, left)), this::check);
    }

    private long askAfterNanos() {
      return silence.toNanos() / 3 * 2;
    }

    /**
     * Answers to other requests show that the member lives; only now and then this stream has to
     * show it for itself.
     */
    private long quietNanos() {
      long now = loop.nanos();
      long quiet = now - heardNanos;
      boolean isMemberHeard = !isAsked && quiet < ASK_AT_LEAST * silence.toNanos();
      return isMemberHeard ? Math.min(quiet, now - client.answeredNanos()) : quiet;
    }

    private void check() {
      if (quietNanos() >= askAfterNanos() && !isAsked) {
        isAsked = true;
        // The member has the rest of the time to answer.
        heardNanos = loop.nanos() - askAfterNanos();
        send(
            WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build());
      } else if (isAsked && quietNanos() >= silence.toNanos()) {
        log.warn("registry.etcd.silent member={} for={}", member.number(), silence);
        end("silent");
        failed(Status.UNAVAILABLE.withDescription("silent").asException());
        return;
      }
      checkLater();
    }

    @Override
    public void onNext(WatchResponse response) {
      loop.execute(
          () -> {
            if (stream == this) {
              // Without the answer to its creation a watcher stays stale, however lively the
              // stream.
              if (asked.isEmpty() || response.getCreated()) {
                heardNanos = loop.nanos();
                isAsked = false;
              }
              Long created = response.getCreated() ? asked.poll() : null;
              if (created != null && response.getCanceled() && response.getCompactRevision() == 0) {
                refused(created, response.getCancelReason());
              } else {
                heard(response);
              }
            }
          });
    }

    /**
     * A watcher was refused; newer members do not say which. The stream keeps the authentication
     * with which it was opened, which may have ended: so another one is opened.
     */
    private void refused(long watcher, String why) {
      log.warn("registry.etcd.refused call=watch why={}", why);
      Watcher refused = watchers.get(watcher);
      end(why);
      failed(Status.UNAUTHENTICATED.withDescription(why).asException());
      if (refused != null) {
        refused.lost(why);
      }
    }

    @Override
    public void onError(Throwable why) {
      loop.execute(() -> failed(why));
    }

    /** Also a member that ends the stream in good order has not sent all that will happen. */
    @Override
    public void onCompleted() {
      onError(Status.UNAVAILABLE.withDescription("the stream has ended").asException());
    }

    private void failed(Throwable why) {
      if (stream != this) {
        return;
      }
      stream = null;
      check.cancel();
      client.failed(member, why);
      if (loop.nanos() - sinceNanos > PAUSES.cap().toNanos()) {
        failures = 0;
      }
      for (Watcher each : List.copyOf(watchers.values())) {
        each.parts.clear();
        each.connected(false);
      }
      openLater();
    }
  }

  private void heard(WatchResponse response) {
    Watcher watcher = watchers.get(response.getWatchId());
    if (watcher == null) {
      return; // Progress, or a watcher that was closed meanwhile.
    }
    if (response.getCanceled()) {
      watcher.lost(
          response.getCompactRevision() > 0
              ? "compacted up to revision " + response.getCompactRevision()
              : response.getCancelReason());
    } else if (response.getCreated()) {
      // A member that was restored from a backup, or began anew, counts from an earlier revision.
      if (response.getHeader().getRevision() < watcher.next - 1) {
        watcher.close();
        watcher.lost("revision went back to " + response.getHeader().getRevision());
      } else {
        watcher.connected(true);
      }
    } else {
      response.getEventsList().stream()
          .filter(event -> event.getKv().getModRevision() >= watcher.next)
          .forEach(watcher.parts::add);
      if (!response.getFragment() && !watcher.parts.isEmpty()) {
        List<Event> events = List.copyOf(watcher.parts);
        watcher.parts.clear();
        watcher.next = events.getLast().getKv().getModRevision() + 1;
        watcher.listener.changed(events);
      }
    }
  }
}
