package io.quorate.etcd.internal.server;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.etcd.api.WatchGrpc;
import io.quorate.etcd.api.WatchRequest;
import io.quorate.etcd.api.WatchResponse;
import io.quorate.etcd.internal.machine.EtcdError;
import io.quorate.etcd.internal.machine.EtcdMachine;
import io.quorate.etcd.internal.machine.Group;
import io.quorate.etcd.internal.machine.WatchStream;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Implements etcd's Watch service. Streams are handled on the state machine's thread, between
 * commands, so their state needs no locking.
 */
final class WatchService extends WatchGrpc.WatchImplBase {
  private final EtcdMachine machine;
  private final Group group;
  private final Calls calls;

  /** The streams that were opened with the require-leader option. */
  private final Set<Client> needLeader = new HashSet<>();

  WatchService(EtcdMachine machine, Group group, Calls calls) {
    this.machine = machine;
    this.group = group;
    this.calls = calls;
  }

  /** Fails the streams that require a leader. Call on the state machine's thread. */
  void onLeaderLost() {
    List.copyOf(needLeader).forEach(client -> client.fail(EtcdError.NO_LEADER));
  }

  @Override
  public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> caller) {
    Client client = new Client((ServerCallStreamObserver<WatchResponse>) caller);
    client.begin();
    return client;
  }

  private final class Client implements StreamObserver<WatchRequest>, WatchStream.Outlet {
    private final ServerCallStreamObserver<WatchResponse> caller;
    private @Nullable WatchStream stream;

    /**
     * Whether reading requests is suspended until the client consumes its responses. Requests
     * produce responses, which would otherwise be buffered without bound.
     */
    private boolean isBackpressured;

    /** Whether the client has sent its last request. Its watchers continue. */
    private boolean isHalfClosed;

    Client(ServerCallStreamObserver<WatchResponse> caller) {
      this.caller = caller;
    }

    void begin() {
      caller.disableAutoRequest();
      caller.setOnReadyHandler(() ->
          run(open -> {
            open.send();
            if (isBackpressured) {
              requestNextIfReady();
            }
          }));
      caller.setOnCancelHandler(this::end);
      boolean needsLeader = LeaderRequirement.isRequired();
      group.execute(() -> {
        stream = machine.watches().open(this);
        if (needsLeader) {
          needLeader.add(this);
        }
      });
      caller.request(1);
    }

    private void requestNextIfReady() {
      isBackpressured = !caller.isReady();
      if (!isBackpressured) {
        caller.request(1);
      }
    }

    private void run(Consumer<WatchStream> task) {
      group.execute(() -> {
        WatchStream open = stream;
        if (open != null) {
          task.accept(open);
        }
      });
    }

    private void end() {
      run(this::close);
    }

    private void close(WatchStream open) {
      open.close();
      stream = null;
      needLeader.remove(this);
    }

    void fail(EtcdError why) {
      run(open -> {
        close(open);
        caller.onError(why.exception());
      });
    }

    @Override
    public boolean isReady() {
      return caller.isReady();
    }

    @Override
    public void send(WatchResponse response) {
      if (!caller.isCancelled()) {
        caller.onNext(response.toBuilder().setHeader(calls.header(response.getHeader())).build());
      }
      if (isHalfClosed && response.getCanceled()) {
        run(this::completeIfIdle);
      }
    }

    @Override
    public void onNext(WatchRequest request) {
      run(open -> {
        open.request(request);
        requestNextIfReady();
      });
    }

    @Override
    public void onError(Throwable cause) {
      end();
    }

    @Override
    public void onCompleted() {
      run(open -> {
        isHalfClosed = true;
        completeIfIdle(open);
      });
    }

    private void completeIfIdle(WatchStream open) {
      if (!open.hasWatchers()) {
        close(open);
        caller.onCompleted();
      }
    }
  }
}
