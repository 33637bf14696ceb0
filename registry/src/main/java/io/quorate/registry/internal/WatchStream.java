package io.quorate.registry.internal;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.core.time.Timers;
import io.quorate.etcd.api.WatchCancelRequest;
import io.quorate.etcd.api.WatchCreateRequest;
import io.quorate.etcd.api.WatchGrpc;
import io.quorate.etcd.api.WatchProgressRequest;
import io.quorate.etcd.api.WatchRequest;
import io.quorate.etcd.api.WatchResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One watch stream to one member, with a heartbeat that detects a member that hangs.
 *
 * <p>The heartbeat asks for a watcher on an empty range, which every etcd rejects immediately and
 * without keeping any state. A progress request would not do: since 3.4.38, 3.5.22 and 3.6.2, etcd
 * ignores it while a watcher of the stream starts above the store's revision, which is the normal
 * state of a watcher until the next write. Starting watchers one revision earlier would avoid that,
 * but etcd serves a watcher from the past only in a periodic task, which would delay the handover
 * of a lock by up to 100 ms.
 *
 * <p>Heartbeats are also sent while events arrive. If they started only once the stream became
 * idle, the JVM would then discard and recompile the transport code that it had optimized for a
 * connection that only receives, which costs more CPU than many minutes of heartbeats.
 *
 * <p>etcd's grpc-proxy assigns its own ids, and confirms creations in any order. Until the server
 * has returned a requested id, only one creation is therefore outstanding at a time.
 *
 * <p>The heartbeat needs only permission to read the watched keys, and successful requests postpone
 * it for a limited time. A larger {@code watchTimeout} reduces an idle client's CPU time.
 *
 * <p>The proxy also carries all watches on one stream, which keeps the token of its first client.
 * They fall silent once that token expires, and restarting the proxy helps only until the next one
 * does.
 *
 * <p>Used on the {@link EventLoop}.
 */
final class WatchStream extends ClientCall.Listener<WatchResponse> {
  /** Successful unary requests postpone the heartbeat, by at most this multiple of the timeout. */
  private static final int POSTPONEMENT_MAX = 4;

  /** The id under which heartbeats are sent; those of real watchers count up from 1. */
  private static final long HEARTBEAT_ID = Long.MAX_VALUE;

  private static final WatchRequest PROGRESS =
      WatchRequest.newBuilder()
          .setProgressRequest(WatchProgressRequest.getDefaultInstance())
          .build();

  /** Receives the responses of a stream, and its end. Not called after the stream has ended. */
  interface Owner {
    /** Handles a response for a watcher. */
    void received(long watcher, WatchResponse response);

    /**
     * Retries a rejected watcher on a new stream with a fresh token; returns false if it declines.
     */
    boolean retries(long watcher);

    /** etcd has rejected a watcher, and the stream has ended. */
    void rejected(long watcher, String why);

    /** The stream has failed. */
    void failed();

    /** The stream has ended because it has no watchers. */
    void unused();
  }

  private final EventLoop loop;
  private final EtcdClient client;
  private final EtcdClient.Member member;
  private final Duration livenessTimeout;
  private final long intervalNanos;
  private final Owner owner;
  private final ClientCall<WatchRequest, WatchResponse> call;
  private final Map<Long, WatchCreateRequest> watchers = new LinkedHashMap<>();

  /** The ids of the creations without a response yet, oldest first. */
  private final Deque<Long> creating = new ArrayDeque<>();

  private final Deque<Long> unsent = new ArrayDeque<>();
  private final Map<Long, Long> byServerId = new HashMap<>();
  private final Map<Long, Long> serverIds = new HashMap<>();

  /** Whether the server uses the requested ids; null before the first confirmation. */
  private @Nullable Boolean keepsIds;

  /**
   * The heartbeat request. It uses the first watcher's key, which the user has permission to read.
   */
  private @Nullable WatchRequest heartbeat;

  private Timers.Timer timer = () -> {};
  private long heartbeatNanos;
  private boolean isAwaitingResponse;

  /** The member's revision, as of the last rejected heartbeat. */
  private long revision;

  private boolean isTokenExpired;
  private boolean isEnded;

  /**
   * Creates a stream that is not started yet.
   *
   * @param livenessTimeout the longest time for which a hanging member goes unnoticed
   */
  WatchStream(
      EventLoop loop,
      EtcdClient client,
      EtcdClient.Member member,
      Duration livenessTimeout,
      Owner owner) {
    this.loop = loop;
    this.client = client;
    this.member = member;
    this.livenessTimeout = livenessTimeout;
    this.owner = owner;
    intervalNanos = livenessTimeout.toNanos() / 3 * 2;
    // Events are handled on the transport's thread, which saves waking another one.
    call =
        member
            .channel()
            .newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT.withExecutor(Runnable::run));
  }

  boolean isProxied() {
    return Boolean.FALSE.equals(keepsIds);
  }

  void start() {
    heartbeatNanos = loop.nanos();
    call.start(this, new Metadata());
    call.request(1);
    checkAfter(intervalNanos);
  }

  void create(WatchCreateRequest watcher) {
    watchers.put(watcher.getWatchId(), watcher);
    unsent.add(watcher.getWatchId());
    sendCreations();
  }

  private void sendCreations() {
    while (!isEnded && !unsent.isEmpty() && (creating.isEmpty() || Boolean.TRUE.equals(keepsIds))) {
      WatchCreateRequest watcher = watchers.get(unsent.remove());
      if (watcher != null) {
        creating.add(watcher.getWatchId());
        call.sendMessage(WatchRequest.newBuilder().setCreateRequest(watcher).build());
      }
    }
  }

  /** Cancels a watcher. If its creation is still pending, it is cancelled upon confirmation. */
  void cancel(long watcher) {
    watchers.remove(watcher);
    Long id = serverIds.remove(watcher);
    if (id == null || isEnded) {
      return;
    }
    byServerId.remove(id);
    call.sendMessage(
        WatchRequest.newBuilder()
            .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
            .build());
  }

  /** Ends the stream without calling its owner. */
  void end(String why) {
    isEnded = true;
    timer.cancel();
    call.cancel(why, null);
  }

  private void checkAfter(long nanos) {
    timer = loop.after(Duration.ofNanos(nanos), this::check);
  }

  private void check() {
    long now = loop.nanos();
    long sinceHeartbeat = now - heartbeatNanos;
    long untilDue =
        Math.min(
            intervalNanos - Math.min(sinceHeartbeat, now - client.lastResponseNanos()),
            POSTPONEMENT_MAX * livenessTimeout.toNanos() - sinceHeartbeat);
    if (isAwaitingResponse) {
      end("silent");
      fail(
          Status.UNAVAILABLE.withDescription("the watch stream was silent for " + livenessTimeout));
      client.login().checkAfterTimeout(member);
    } else if (untilDue > 0) {
      checkAfter(untilDue);
    } else if (watchers.isEmpty()) {
      end("no watchers");
      owner.unused();
    } else {
      heartbeatNanos = now;
      isAwaitingResponse = true;
      sendHeartbeat();
      checkAfter(livenessTimeout.toNanos() - intervalNanos);
    }
  }

  private void sendHeartbeat() {
    if (!creating.isEmpty()) {
      return; // The response to the pending creation serves as the heartbeat.
    }
    // etcd logs a warning for each creation with an expired token, but not for a progress request.
    if (isTokenExpired
        && watchers.values().stream().allMatch(each -> each.getStartRevision() <= revision)) {
      call.sendMessage(PROGRESS);
      return;
    }
    if (heartbeat == null) {
      ByteString key = watchers.values().iterator().next().getKey();
      WatchCreateRequest.Builder empty =
          WatchCreateRequest.newBuilder().setWatchId(HEARTBEAT_ID).setKey(key).setRangeEnd(key);
      heartbeat = WatchRequest.newBuilder().setCreateRequest(empty).build();
    }
    creating.add(HEARTBEAT_ID);
    call.sendMessage(heartbeat);
  }

  @Override
  public void onMessage(WatchResponse response) {
    loop.execute(() -> {
      if (!isEnded) {
        receive(response);
        sendCreations();
      }
    });
    call.request(1);
  }

  private void receive(WatchResponse response) {
    Status origin = client.checkCluster(member, response.getHeader());
    if (!origin.isOk()) {
      end("another cluster");
      fail(origin);
      return;
    }
    // While a creation is pending, events for other watchers do not prove the stream healthy.
    if (response.getCreated() || creating.isEmpty() || creating.getLast() == HEARTBEAT_ID) {
      isAwaitingResponse = false;
    }
    Long created = response.getCreated() ? takeCreation(response) : null;
    if (created == null) {
      forward(response);
    } else if (created == HEARTBEAT_ID) {
      revision = response.getHeader().getRevision();
      isTokenExpired =
          !response.getCancelReason().isEmpty()
              && !response.getCancelReason().contains("range is empty");
    } else if (response.getCanceled() && response.getCompactRevision() == 0) {
      reject(created, response.getCancelReason());
    } else {
      client.succeeded(member, WatchGrpc.getWatchMethod());
      if (keepsIds == null) {
        keepsIds = response.getWatchId() == created;
      }
      serverIds.put(created, response.getWatchId());
      byServerId.put(response.getWatchId(), created);
      if (!watchers.containsKey(created)) {
        cancel(created);
      }
      forward(response);
    }
  }

  /** A rejection carries no id, and belongs to the oldest creation. */
  private @Nullable Long takeCreation(WatchResponse response) {
    Long id = response.getWatchId();
    if (response.getCanceled()) {
      return creating.poll();
    }
    if (Boolean.TRUE.equals(keepsIds)) {
      return creating.remove(id) ? id : null;
    }
    return byServerId.containsKey(id) ? null : creating.poll();
  }

  private void forward(WatchResponse response) {
    Long watcher = byServerId.get(response.getWatchId());
    if (watcher == null) {
      return; // A progress response, or a watcher that was cancelled.
    }
    if (response.getCanceled() || response.getCompactRevision() > 0) {
      cancel(watcher);
    }
    owner.received(watcher, response);
  }

  /** A stream keeps the token with which it was opened, so a new token needs a new stream. */
  private void reject(long watcher, String why) {
    Status status = Status.UNAUTHENTICATED.withDescription("watch: " + why);
    end(why);
    if (client.login().dropIfExpired(member, status) && owner.retries(watcher)) {
      return;
    }
    client.failed(member, WatchGrpc.getWatchMethod(), status);
    owner.rejected(watcher, why);
  }

  /** A stream that etcd closes with OK has failed too: it delivers no further events. */
  @Override
  public void onClose(Status status, Metadata trailers) {
    loop.execute(() -> {
      if (!isEnded) {
        isEnded = true;
        timer.cancel();
        fail(
            status.isOk()
                ? Status.UNAVAILABLE.withDescription("etcd has closed the watch stream")
                : status);
      }
    });
  }

  private void fail(Status status) {
    client.login().dropIfExpired(member, status);
    client.failed(member, WatchGrpc.getWatchMethod(), status);
    owner.failed();
  }
}
