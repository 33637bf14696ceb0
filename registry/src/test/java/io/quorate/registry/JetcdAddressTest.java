package io.quorate.registry;

import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.grpc.Attributes;
import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.quorate.etcd.EtcdFake;
import io.quorate.etcd.api.AuthGrpc;
import io.quorate.etcd.api.AuthenticateRequest;
import io.quorate.etcd.api.AuthenticateResponse;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.etcd.api.KeyValue;
import io.quorate.etcd.api.PutRequest;
import io.quorate.etcd.api.RangeRequest;
import io.quorate.etcd.api.RangeResponse;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(300)
class JetcdAddressTest {
  static final RegistryConfig LONG_TIMEOUTS =
      RegistryConfig.defaults().timeout(Duration.ofMinutes(1));

  static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  private static ClientInterceptor attaching(String name) {
    Metadata headers = new Metadata();
    headers.put(key(name), "yes");
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  @Test
  void endpoints_become_members() {
    ClientBuilder builder =
        Client.builder().endpoints("http://10.0.0.1:2379", "http://b", "http://[::1]:2380");
    assertThat(JetcdAddress.of(builder).members())
        .map(URI::toString)
        .containsExactly("http://10.0.0.1:2379", "http://b:2379", "http://[::1]:2380");
  }

  @ParameterizedTest
  @CsvSource({
    "ip:///etcd_1:1, http://etcd_1:1, etcd_1:1",
    "ip://etcd.example/a:1, http://a:1, etcd.example",
    "ip:///[::1], http://[::1]:2379, [::1]:2379",
    "http://a:1, http://a:1, a:1",
    "dns:///a, http://a:2379, a:2379"
  })
  void a_target_that_names_a_member_is_accepted(String target, String url, String authority) {
    EtcdAddress address = JetcdAddress.of(Client.builder().target(target));
    ManagedChannel channel = address.connect().getFirst();
    channel.shutdownNow();
    assertThat(address.members()).containsExactly(URI.create(url));
    assertThat(channel.authority()).isEqualTo(authority);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"dns+srv:///_etcd._tcp.example", "unix:///etcd.sock", "ip:///", "https://a:2379"})
  void other_targets_and_https_without_a_context_are_rejected(String target) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> JetcdAddress.of(Client.builder().target(target)))
        .withMessageContainingAll(
            "'" + target + "'",
            target.startsWith("https:") ? "call ClientBuilder.sslContext()" : "(expected:");
  }

  @Test
  void settings_that_cannot_work_are_rejected() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> JetcdAddress.of(Client.builder()))
        .withMessageStartingWith("endpoints: none");
    ClientBuilder builder = Client.builder().endpoints("http://127.0.0.1:1");
    assertThatIllegalStateException()
        .isThrownBy(() -> JetcdAddress.of(builder).credentials(InsecureChannelCredentials.create()))
        .withMessageContaining("sslContext");
    builder.user(bytes("root")).password(ByteSequence.from(new byte[] {-1}));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> JetcdAddress.of(builder))
        .withMessage("password: not valid text (expected: UTF-8)");
  }

  /** Records the authority and the application's headers of each call, which etcd does not show. */
  private static final class Recorder extends ServerTransportFilter implements ServerInterceptor {
    final List<String> calls = new CopyOnWriteArrayList<>();
    final CountDownLatch disconnected = new CountDownLatch(1);

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      calls.add(
          "%s %s %s"
              .formatted(
                  call.getMethodDescriptor().getBareMethodName(),
                  call.getAuthority(),
                  headers.keys().stream().filter(name -> name.startsWith("x-")).sorted().toList()));
      return next.startCall(call, headers);
    }

    @Override
    public void transportTerminated(Attributes attributes) {
      disconnected.countDown();
    }
  }

  private static final class EmptyEtcd implements AuthGrpc.AsyncService, KVGrpc.AsyncService {
    @Override
    public void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> to) {
      to.onNext(AuthenticateResponse.newBuilder().setToken("token").build());
      to.onCompleted();
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> to) {
      to.onNext(RangeResponse.getDefaultInstance());
      to.onCompleted();
    }
  }

  @Test
  void calls_have_the_builders_headers_and_the_channel_closes_with_the_registry() throws Exception {
    Recorder recorder = new Recorder();
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(AuthGrpc.bindService(new EmptyEtcd()))
            .addService(KVGrpc.bindService(new EmptyEtcd()))
            .intercept(recorder)
            .addTransportFilter(recorder)
            .build()
            .start();
    try {
      ClientBuilder builder =
          Client.builder()
              .endpoints("http://127.0.0.1:" + server.getPort())
              .authority("etcd.example")
              .user(bytes("root"))
              .password(bytes("secret"))
              .header("x-a", "yes")
              .interceptor(attaching("x-b"))
              .authHeader("x-c", "yes")
              .authInterceptors(attaching("x-d"));
      EtcdAddress address = JetcdAddress.of(builder);
      builder.header("x-later", "yes").authority("later.example");
      try (Registry registry = Registry.connect(address, LONG_TIMEOUTS)) {
        assertThat(registry.services().join()).isEmpty();
        await().until(() -> recorder.calls.size() >= 3);
      }
      recorder.disconnected.await();
      assertThat(recorder.calls)
          .containsExactlyInAnyOrder(
              "Txn etcd.example [x-a, x-b]",
              "Authenticate etcd.example [x-a, x-b, x-c, x-d]",
              "Range etcd.example [x-a, x-b]");
    } finally {
      server.shutdownNow();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"61", "61ff", "ffff"})
  void an_unbounded_range_ends_with_the_namespace(String prefix) {
    try (EtcdFake etcd = EtcdFake.start()) {
      Channel inside =
          ClientInterceptors.intercept(
              etcd.channel(), new KeyNamespace(ByteString.fromHex(prefix)));
      ByteString key = ByteString.copyFromUtf8("b");
      ByteString zero = ByteString.fromHex("00");
      PutRequest put = PutRequest.newBuilder().setKey(key).build();
      KVGrpc.newBlockingStub(etcd.channel()).put(put);
      KVGrpc.newBlockingStub(inside).put(put);

      RangeRequest all = RangeRequest.newBuilder().setKey(zero).setRangeEnd(zero).build();
      assertThat(KVGrpc.newBlockingStub(inside).range(all).getKvsList())
          .map(KeyValue::getKey)
          .containsExactly(key);
      assertThat(KVGrpc.newBlockingStub(etcd.channel()).range(all).getKvsList())
          .map(KeyValue::getKey)
          .containsExactlyInAnyOrder(key, ByteString.fromHex(prefix).concat(key));
    }
  }
}
