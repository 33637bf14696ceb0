package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.etcd.EtcdNode;
import io.quorate.etcd.api.AuthGrpc;
import io.quorate.etcd.api.AuthenticateRequest;
import io.quorate.etcd.api.AuthenticateResponse;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.harness.Ports;
import io.quorate.registry.grpc.RegistryNameResolverProvider;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Failures to connect or authenticate reach the callers of channels and locks with a reason. */
@Timeout(300)
@Tag("repeat")
final class ConnectionFailureTest {
  private static final RegistryConfig LONG_TIMEOUTS =
      RegistryConfig.defaults().timeout(Duration.ofMinutes(1));

  private static void assertReported(EtcdAddress etcd, String... parts) {
    try (Registry registry = Registry.connect(etcd, LONG_TIMEOUTS)) {
      ManagedChannel channel =
          Grpc.newChannelBuilder("registry:///orders", InsecureChannelCredentials.create())
              .setNameResolverArg(RegistryNameResolverProvider.REGISTRY, registry)
              .build();
      try {
        assertThatThrownBy(
                () -> KVGrpc.newBlockingStub(channel).range(RangeRequest.getDefaultInstance()))
            .hasMessageStartingWith("UNAVAILABLE: orders: the instances are unknown; ")
            .hasMessageContainingAll(parts)
            .hasMessageNotContaining("mistyped");
      } finally {
        channel.shutdownNow();
      }
      assertThatThrownBy(() -> registry.lock("jobs", Duration.ZERO))
          .isInstanceOf(RegistryUnavailableException.class)
          .hasMessageContainingAll(parts);
    }
  }

  @Test
  void a_wrong_password_is_reported() throws Exception {
    String name = InProcessServerBuilder.generateName();
    Server etcd =
        InProcessServerBuilder.forName(name)
            .addService(
                new AuthGrpc.AuthImplBase() {
                  @Override
                  public void authenticate(
                      AuthenticateRequest request, StreamObserver<AuthenticateResponse> caller) {
                    caller.onError(
                        Status.INVALID_ARGUMENT
                            .withDescription("etcdserver: authentication failed")
                            .asException());
                  }
                })
            .build()
            .start();
    ManagedChannel channel =
        InProcessChannelBuilder.forName(name).overrideAuthority("etcd-1:2379").build();
    try {
      assertReported(
          EtcdAddress.of(channel).user("orders", "mistyped"),
          "etcd-1:2379: INVALID_ARGUMENT: etcdserver: authentication failed");
    } finally {
      channel.shutdownNow();
      etcd.shutdownNow();
    }
  }

  @Test
  void every_member_that_refuses_connections_is_reported() {
    String one = "127.0.0.1:" + Ports.reserve();
    String other = "127.0.0.1:" + Ports.reserve();
    assertReported(
        EtcdAddress.of("http://" + one, "http://" + other),
        "http://" + one + ": UNAVAILABLE",
        "http://" + other + ": UNAVAILABLE",
        "ConnectException");
  }

  @Test
  void a_wrong_scheme_is_reported() throws Exception {
    try (EtcdNode etcd = EtcdNode.temporary()) {
      String url = etcd.endpoint().replace("http:", "https:");
      assertReported(EtcdAddress.of(url), url + ": UNAVAILABLE");
    }
  }

  @Test
  void no_failure_is_reported_while_another_member_is_available() throws Exception {
    String down = "http://127.0.0.1:" + Ports.reserve();
    try (EtcdNode etcd = EtcdNode.temporary();
        Registry registry = Registry.connect(EtcdAddress.of(down, etcd.endpoint()), LONG_TIMEOUTS);
        Registry locks = Registry.connect(EtcdAddress.of(down, etcd.endpoint()), LONG_TIMEOUTS)) {
      ServiceView view = registry.view("orders");
      List<String> failures = new CopyOnWriteArrayList<>();
      view.onFailure(failures::add);
      view.first().join();
      assertThat(failures).isEmpty();
      assertThat(locks.lock("jobs", Duration.ZERO)).isPresent();
    }
  }
}
