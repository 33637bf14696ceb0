package io.quorate.gateway.internal.builtin;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.gateway.internal.call.Backend;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A channel to a service in this process. A call is confined to its client's event loop. It handles
 * the next request only when the previous response has been read, which gives back-pressure.
 */
final class LocalChannel extends Channel {

  /** Handles request messages. */
  interface Service {
    /** Responds to one message; throws if it cannot be parsed. */
    void handle(String method, InputStream request, Call<?, ?> call) throws IOException;
  }

  private final Service service;

  LocalChannel(Service service) {
    this.service = service;
  }

  @Override
  public String authority() {
    return "gateway";
  }

  @Override
  public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
    return new Call<>(service, method, requireNonNull(Backend.exchange(options)).eventLoop());
  }

  /** Ends with OK after the client's last request, unless the service keeps it open. */
  static final class Call<Q, A> extends ClientCall<Q, A> {
    private final Service service;
    private final MethodDescriptor<Q, A> method;
    private final Executor loop;
    private final Queue<Q> requests = new ArrayDeque<>();
    private final Queue<MessageLite> responses = new ArrayDeque<>();

    /** Null before the call has started and after it has closed. */
    private @Nullable Listener<A> listener;

    private @Nullable Status status;
    private @Nullable Runnable onEnd;
    private int demand;
    private boolean hasHeaders;
    private boolean isHalfClosed;

    private Call(Service service, MethodDescriptor<Q, A> method, Executor loop) {
      this.service = service;
      this.method = method;
      this.loop = loop;
    }

    void respond(MessageLite response) {
      responses.add(response);
    }

    /** Ends the call after the queued responses. */
    void close(Status result) {
      status = result;
    }

    void keepOpen(Runnable cleanUp) {
      onEnd = cleanUp;
    }

    /** Runs a step on the call's event loop, and sends what it has queued. Thread-safe. */
    void later(Runnable step) {
      loop.execute(() -> {
        step.run();
        deliver();
      });
    }

    private void deliver() {
      for (Listener<A> client = listener; client != null; client = listener) {
        if (!responses.isEmpty()) {
          if (demand == 0) {
            return;
          }
          send(client);
        } else if (status != null) {
          listener = null;
          if (onEnd != null) {
            onEnd.run();
          }
          client.onClose(status, new Metadata());
        } else if (!requests.isEmpty()) {
          handle(requests.remove());
        } else if (isHalfClosed && onEnd == null) {
          status = Status.OK;
        } else {
          client.onReady();
          return;
        }
      }
    }

    private void send(Listener<A> client) {
      if (!hasHeaders) {
        hasHeaders = true;
        client.onHeaders(new Metadata());
      }
      demand--;
      client.onMessage(method.parseResponse(responses.remove().toByteString().newInput()));
    }

    private void handle(Q request) {
      try {
        service.handle(method.getFullMethodName(), method.streamRequest(request), this);
      } catch (IOException e) {
        close(Status.INTERNAL.withDescription("the request is not a valid protobuf message"));
      }
    }

    @Override
    public void start(Listener<A> client, Metadata headers) {
      listener = client;
    }

    @Override
    public void request(int messages) {
      later(() -> demand += messages);
    }

    @Override
    public void sendMessage(Q message) {
      requests.add(message);
      if (requests.size() == 1) {
        loop.execute(this::deliver);
      }
    }

    @Override
    public boolean isReady() {
      return requests.isEmpty();
    }

    @Override
    public void halfClose() {
      later(() -> isHalfClosed = true);
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
      later(() -> {
        responses.clear();
        close(Status.CANCELLED);
      });
    }
  }
}
