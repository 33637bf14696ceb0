package io.quorate.registry.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.testkit.sim.SimWorld;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class EtcdClientTest {
  /** A channel that is in reconnect backoff. */
  private static final class BackingOffChannel extends ManagedChannel {
    ConnectivityState state = ConnectivityState.TRANSIENT_FAILURE;
    int resets;

    @Override
    public ConnectivityState getState(boolean requestConnection) {
      return state;
    }

    @Override
    public void resetConnectBackoff() {
      resets++;
      state = ConnectivityState.CONNECTING;
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
      return new EmptyCall<>();
    }

    @Override
    public String authority() {
      return "etcd";
    }

    @Override
    public ManagedChannel shutdown() {
      return this;
    }

    @Override
    public boolean isShutdown() {
      return false;
    }

    @Override
    public boolean isTerminated() {
      return false;
    }

    @Override
    public ManagedChannel shutdownNow() {
      return this;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      return true;
    }
  }

  /** A call that closes with status OK but delivers no response. */
  private static final class EmptyCall<Q, R> extends ClientCall<Q, R> {
    @Override
    public void start(Listener<R> listener, Metadata headers) {
      listener.onClose(Status.OK, new Metadata());
    }

    @Override
    public void request(int messages) {}

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {}

    @Override
    public void halfClose() {}

    @Override
    public void sendMessage(Q message) {}
  }

  @Test
  void a_call_that_closes_without_a_response_fails() {
    SimWorld world = new SimWorld(1);
    EventLoop loop = new EventLoop(world.timers(), world.ticker(), 1);
    EtcdClient client =
        new EtcdClient(
            loop,
            List.of(new BackingOffChannel()),
            List.of(),
            null,
            Duration.ofSeconds(1),
            Reports.NONE);
    assertThat(client.call(KVGrpc.getRangeMethod(), RangeRequest.getDefaultInstance()))
        .isCompletedExceptionally();
  }

  @Test
  void a_request_resets_the_reconnect_backoff_of_a_failed_channel() {
    SimWorld world = new SimWorld(1);
    BackingOffChannel channel = new BackingOffChannel();
    EventLoop loop = new EventLoop(world.timers(), world.ticker(), 1);
    EtcdClient client =
        new EtcdClient(
            loop, List.of(channel), List.of(), null, Duration.ofSeconds(1), Reports.NONE);
    assertThat(client.member()).isCompleted();
    assertThat(client.member()).isCompleted();
    assertThat(channel.resets).isEqualTo(1);
  }
}
