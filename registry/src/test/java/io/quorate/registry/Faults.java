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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What can go wrong between a client and a member of etcd. For any threads. */
final class Faults implements ClientInterceptor {
  /** The calls that were made, by method. */
  private final Queue<String> calls = new ConcurrentLinkedQueue<>();

  /** Runs all that follows, one after the other. */
  private final SynchronizationContext context =
      new SynchronizationContext(
          (thread, failure) -> {
            throw new AssertionError(failure);
          });

  private final Set<Call<?, ?>> open = new LinkedHashSet<>();
  private boolean isDown;
  private boolean isSilent;

  /** How many streams end right after their first answer. */
  volatile int shortStreams;

  /** Whether answers get lost, one by one, which gRPC does not allow. */
  volatile boolean isDropping;

  /** Whether each answer arrives twice. */
  volatile boolean isRepeating;

  /** Passes requests and answers on later; each call asks for a way of its own. */
  volatile Supplier<Executor> network = () -> Runnable::run;

  /** The method whose answers wait for {@link #deliver}. */
  private @Nullable String held;

  /** An answer on hold, which arrives in several parts. */
  private record Part(Call<?, ?> call, Runnable arrival) {}

  private final Queue<Part> onHold = new ConcurrentLinkedQueue<>();

  /** The method whose next answer is lost. */
  private @Nullable String lost;

  /** The method whose next answer is dropped, while its call goes on. */
  private @Nullable String dropped;

  void dropOnce(MethodDescriptor<?, ?> method) {
    context.execute(() -> dropped = method.getFullMethodName());
  }

  /** Cuts the connection: all its calls end, and no new ones are possible. */
  void kill() {
    context.execute(
        () -> {
          isDown = true;
          endAll(Status.UNAVAILABLE);
        });
  }

  /** Nothing is answered any more. */
  void suspend() {
    context.execute(() -> isSilent = true);
  }

  /** Ends {@link #kill} and {@link #suspend}. */
  void heal() {
    context.execute(
        () -> {
          isDown = false;
          isSilent = false;
          endAll(Status.UNAVAILABLE);
        });
  }

  /** Ends all open calls, as the member itself would. */
  void end(Status status) {
    context.execute(() -> endAll(status));
  }

  private void endAll(Status status) {
    List.copyOf(open).forEach(call -> call.end(status));
  }

  /** The next request of a method has its effect, but no answer arrives. */
  void loseAnswer(MethodDescriptor<?, ?> method) {
    context.execute(() -> lost = method.getFullMethodName());
  }

  /** Answers of a method have to wait until they are delivered. */
  void hold(MethodDescriptor<?, ?> method) {
    context.execute(() -> held = method.getFullMethodName());
  }

  /** Lets the oldest answer on hold arrive. */
  void deliver() {
    context.execute(
        () -> {
          Call<?, ?> first = onHold.element().call;
          while (!onHold.isEmpty() && onHold.element().call == first) {
            onHold.remove().arrival.run();
          }
        });
  }

  /** Ends {@link #hold}; answers on hold arrive. */
  void deliverAll() {
    context.execute(
        () -> {
          held = null;
          onHold.forEach(each -> each.arrival.run());
          onHold.clear();
        });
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
    private final Executor way = network.get();
    private boolean losesAnswer;
    private @Nullable Listener<R> listener;

    /** Whether the member knows of it. */
    private boolean isStarted;

    private boolean isOver;
    private boolean isCancelled;
    private final boolean isUnary;

    Call(MethodDescriptor<Q, R> method, ClientCall<Q, R> delegate) {
      super(delegate);
      this.method = method.getFullMethodName();
      isUnary = method.getType() == MethodDescriptor.MethodType.UNARY;
    }

    @Override
    public void start(Listener<R> itsListener, Metadata headers) {
      context.execute(() -> opened(itsListener));
      way.execute(() -> context.execute(() -> begin(itsListener, headers)));
    }

    private void opened(Listener<R> itsListener) {
      listener = itsListener;
      open.add(this);
      if (isDown) {
        end(Status.UNAVAILABLE);
      }
    }

    private void begin(Listener<R> itsListener, Metadata headers) {
      losesAnswer = method.equals(lost);
      if (losesAnswer) {
        lost = null;
      }
      // What was sent before the caller gave up arrives all the same.
      if (!isDown && !isSilent && (!isOver || isUnary)) {
        isStarted = true;
        delegate().start(new Answers(itsListener), headers);
      }
    }

    private final class Answers extends SimpleForwardingClientCallListener<R> {
      Answers(Listener<R> delegate) {
        super(delegate);
      }

      private boolean isHeard() {
        return !isSilent && !isOver;
      }

      @Override
      public void onHeaders(Metadata headers) {
        arrive(
            () -> {
              if (isHeard()) {
                delegate().onHeaders(headers);
              }
            });
      }

      private void arrive(Runnable answer) {
        way.execute(
            () ->
                context.execute(
                    () -> {
                      if (method.equals(held)) {
                        onHold.add(new Part(Call.this, answer));
                      } else {
                        answer.run();
                      }
                    }));
      }

      @Override
      public void onMessage(R message) {
        arrive(() -> pass(message));
      }

      private void pass(R message) {
        if (isDropping || method.equals(dropped)) {
          dropped = null;
          Call.this.delegate().request(1);
        } else if (losesAnswer) {
          end(Status.UNAVAILABLE);
        } else if (isHeard()) {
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
        arrive(
            () -> {
              if (!isSilent) {
                end(status);
              }
            });
      }
    }

    private void end(Status status) {
      open.remove(this);
      if (!isOver && listener != null) {
        isOver = true;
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

    private void ifHeard(Runnable request) {
      way.execute(
          () ->
              context.execute(
                  () -> {
                    if (isStarted && !isSilent && !isCancelled) {
                      request.run();
                    }
                  }));
    }

    @Override
    public void request(int messages) {
      ifHeard(() -> delegate().request(messages));
    }

    @Override
    public void sendMessage(Q message) {
      ifHeard(() -> delegate().sendMessage(message));
    }

    @Override
    public void halfClose() {
      ifHeard(() -> delegate().halfClose());
    }
  }
}
