package io.quorate.registry;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.quorate.etcd.api.LeaseGrpc;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Injects network faults between a client and an etcd member. Thread-safe. */
final class Faults implements ClientInterceptor {
  /** The method name of each call so far. */
  private final Queue<String> calls = new ConcurrentLinkedQueue<>();

  /** Serializes access to the mutable state below. */
  private final SynchronizationContext context =
      new SynchronizationContext((thread, failure) -> {
        throw new AssertionError(failure);
      });

  private final Set<Call<?, ?>> open = new LinkedHashSet<>();
  private boolean isDown;
  private boolean isSilent;

  /** The number of streams still to fail right after their first response. */
  volatile int shortStreams;

  /** Whether response messages are silently dropped, which real gRPC never does. */
  volatile boolean isDropping;

  /** Whether each response is delivered twice. */
  volatile boolean isRepeating;

  /** Whether each new renewal of a lease fails with {@code UNAVAILABLE}. */
  volatile boolean failsRenewals;

  /** Supplies each call with an executor that carries its messages, and may delay them. */
  volatile Supplier<Executor> network = () -> Runnable::run;

  /** The method whose responses wait for {@link #deliver}. */
  private @Nullable String held;

  /** One held part of a response: its headers, a message or its status. */
  private record Part(Call<?, ?> call, Runnable arrival) {}

  private final Queue<Part> onHold = new ConcurrentLinkedQueue<>();

  /** The method whose next call fails instead of delivering its response. */
  private @Nullable String lost;

  /** The method whose next response is dropped while its call stays open. */
  private @Nullable String dropped;

  void dropOnce(MethodDescriptor<?, ?> method) {
    context.execute(() -> dropped = method.getFullMethodName());
  }

  /** Breaks the connection: open and new calls fail with {@code UNAVAILABLE}. */
  void kill() {
    context.execute(() -> {
      isDown = true;
      endAll(Status.UNAVAILABLE);
    });
  }

  /** Silently drops all traffic, as if the member hung. */
  void suspend() {
    context.execute(() -> isSilent = true);
  }

  /** Reverts {@link #kill} and {@link #suspend}, and fails the calls that are still open. */
  void heal() {
    context.execute(() -> {
      isDown = false;
      isSilent = false;
      endAll(Status.UNAVAILABLE);
    });
  }

  /** Closes all open calls with a status, as if the member had sent it. */
  void end(Status status) {
    context.execute(() -> endAll(status));
  }

  private void endAll(Status status) {
    List.copyOf(open).forEach(call -> call.end(status));
  }

  /** Lets the next call of a method take effect in etcd, but fails it with {@code UNAVAILABLE}. */
  void loseResponse(MethodDescriptor<?, ?> method) {
    context.execute(() -> lost = method.getFullMethodName());
  }

  /** Holds back the responses of a method until the test delivers them. */
  void hold(MethodDescriptor<?, ?> method) {
    context.execute(() -> held = method.getFullMethodName());
  }

  /** Delivers the oldest held response. */
  void deliver() {
    context.execute(() -> {
      Call<?, ?> first = onHold.element().call;
      while (!onHold.isEmpty() && onHold.element().call == first) {
        onHold.remove().arrival.run();
      }
    });
  }

  /** Delivers all held responses and stops holding new ones. */
  void deliverAll() {
    context.execute(() -> {
      held = null;
      onHold.forEach(each -> each.arrival.run());
      onHold.clear();
    });
  }

  long count() {
    return calls.size();
  }

  long count(MethodDescriptor<?, ?> method) {
    return calls.stream().filter(method.getFullMethodName()::equals).count();
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    calls.add(method.getFullMethodName());
    return new Call<>(method, next.newCall(method, options));
  }

  private final class Call<Q, R> extends SimpleForwardingClientCall<Q, R> {
    private final String method;
    private final Executor link = network.get();
    private boolean losesResponse;
    private @Nullable Listener<R> listener;

    /** Whether the call has reached the member. */
    private boolean isStarted;

    private boolean isClosed;
    private boolean isCancelled;
    private final boolean isUnary;

    Call(MethodDescriptor<Q, R> method, ClientCall<Q, R> delegate) {
      super(delegate);
      this.method = method.getFullMethodName();
      isUnary = method.getType() == MethodDescriptor.MethodType.UNARY;
    }

    @Override
    public void start(Listener<R> callListener, Metadata headers) {
      context.execute(() -> opened(callListener));
      link.execute(() -> context.execute(() -> begin(callListener, headers)));
    }

    private void opened(Listener<R> callListener) {
      listener = callListener;
      open.add(this);
      boolean isRenewal = method.equals(LeaseGrpc.getLeaseKeepAliveMethod().getFullMethodName());
      if (isDown || (failsRenewals && isRenewal)) {
        end(Status.UNAVAILABLE);
      }
    }

    private void begin(Listener<R> callListener, Metadata headers) {
      losesResponse = method.equals(lost);
      if (losesResponse) {
        lost = null;
      }
      // A delayed unary request still reaches etcd after its caller has cancelled it.
      if (!isDown && !isSilent && (!isClosed || isUnary)) {
        isStarted = true;
        delegate().start(new ResponseListener(callListener), headers);
      }
    }

    private final class ResponseListener extends SimpleForwardingClientCallListener<R> {
      ResponseListener(Listener<R> delegate) {
        super(delegate);
      }

      private boolean canDeliver() {
        return !isSilent && !isClosed;
      }

      @Override
      public void onHeaders(Metadata headers) {
        arrive(() -> {
          if (canDeliver()) {
            delegate().onHeaders(headers);
          }
        });
      }

      private void arrive(Runnable delivery) {
        link.execute(() ->
            context.execute(() -> {
              if (method.equals(held)) {
                onHold.add(new Part(Call.this, delivery));
              } else {
                delivery.run();
              }
            }));
      }

      @Override
      public void onMessage(R message) {
        arrive(() -> forward(message));
      }

      private void forward(R message) {
        if (isDropping || method.equals(dropped)) {
          dropped = null;
          Call.this.delegate().request(1);
        } else if (losesResponse) {
          end(Status.UNAVAILABLE);
        } else if (canDeliver()) {
          delegate().onMessage(message);
          if (isRepeating) {
            delegate().onMessage(message);
          }
          if (shortStreams > 0) {
            shortStreams--;
            end(Status.UNAVAILABLE);
          }
        }
      }

      @Override
      public void onClose(Status status, Metadata trailers) {
        arrive(() -> {
          if (!isSilent) {
            end(status);
          }
        });
      }
    }

    private void end(Status status) {
      open.remove(this);
      if (!isClosed && listener != null) {
        isClosed = true;
        if (isStarted) {
          isCancelled = true;
          delegate().cancel("ended by the test", null);
        }
        listener.onClose(status, new Metadata());
      }
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
      context.execute(() -> end(Status.CANCELLED.withDescription(message)));
    }

    private void sendIfConnected(Runnable request) {
      link.execute(() ->
          context.execute(() -> {
            if (isStarted && !isSilent && !isCancelled) {
              request.run();
            }
          }));
    }

    @Override
    public void request(int messages) {
      sendIfConnected(() -> delegate().request(messages));
    }

    @Override
    public void sendMessage(Q message) {
      sendIfConnected(() -> delegate().sendMessage(message));
    }

    @Override
    public void halfClose() {
      sendIfConnected(() -> delegate().halfClose());
    }
  }
}
