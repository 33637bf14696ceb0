package io.quorate.registry;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.quorate.etcd.api.WatchRequest;
import io.quorate.etcd.api.WatchResponse;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;

/**
 * Adds the rule of {@code progressIfSync} in etcd 3.4.38, 3.5.22 and 3.6.2 to any etcd: a progress
 * request gets a response only if the stream has watchers, and the store has reached the start
 * revision of each.
 */
final class CurrentEtcd implements ClientInterceptor {
  /** The reasons for which watchers were rejected. */
  final BlockingQueue<String> rejections = new LinkedBlockingQueue<>();

  /** Has a permit for each progress response that was delivered. */
  final Semaphore progress = new Semaphore(0);

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return new Call<>(next.newCall(method, options));
  }

  private final class Call<Q, R> extends SimpleForwardingClientCall<Q, R> {
    private final Map<Long, Long> requested = new ConcurrentHashMap<>();
    private final Map<Long, Long> startRevisions = new ConcurrentHashMap<>();

    Call(ClientCall<Q, R> delegate) {
      super(delegate);
    }

    @Override
    public void sendMessage(Q message) {
      if (message instanceof WatchRequest request && request.hasCreateRequest()) {
        requested.put(
            request.getCreateRequest().getWatchId(), request.getCreateRequest().getStartRevision());
      }
      super.sendMessage(message);
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
      super.start(
          new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onMessage(R message) {
              if (message instanceof WatchResponse response && isWithheld(response)) {
                request(1);
              } else {
                super.onMessage(message);
              }
            }
          },
          headers);
    }

    private boolean isWithheld(WatchResponse response) {
      long id = response.getWatchId();
      if (response.getCreated() && response.getCanceled()) {
        rejections.add(response.getCancelReason());
      } else if (response.getCreated()) {
        startRevisions.put(id, requested.getOrDefault(id, 0L));
      } else if (response.getCanceled()) {
        startRevisions.remove(id);
      } else if (id == -1) {
        long revision = response.getHeader().getRevision();
        if (startRevisions.isEmpty()
            || startRevisions.values().stream().anyMatch(start -> start > revision)) {
          return true;
        }
        progress.release();
      }
      return false;
    }
  }
}
