package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.etcd.api.AuthGrpc;
import io.quorate.etcd.api.AuthenticateResponse;
import io.quorate.etcd.api.KVGrpc;
import io.quorate.registry.internal.EtcdClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A lock holder at three members that keep simple tokens as etcd does, in virtual time. */
class TokenFailoverTest {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
  private static final Duration TOKEN_TTL = Duration.ofMinutes(5);
  private static final Duration INTERVAL = Duration.ofSeconds(65);

  private final VirtualWorld world = new VirtualWorld();
  private final List<Member> members = List.of(new Member(), new Member(), new Member());

  /** The member of each login. */
  private final List<Member> logins = new ArrayList<>();

  private Duration loginTime = Duration.ZERO;
  private boolean rejectsPassword;
  private Registry registry;
  private HeldLock lock;

  private final class Member extends Channel {
    final Faults network = new Faults();
    final Map<String, Long> lastSeenNanos = new HashMap<>();

    @Override
    public String authority() {
      return "member" + members.indexOf(this);
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
      if (method.equals(AuthGrpc.getAuthenticateMethod())) {
        logins.add(this);
        return new Login<>();
      }
      return new ClientInterceptors.CheckedForwardingClientCall<>(
          world.member.newCall(method, options)) {
        @Override
        protected void checkedStart(Listener<R> listener, Metadata headers) {
          String token = headers.get(TOKEN);
          if (token != null) {
            lastSeenNanos.values().removeIf(seen -> world.nanos() - seen > TOKEN_TTL.toNanos());
            if (lastSeenNanos.replace(token, world.nanos()) == null) {
              throw Status.UNAUTHENTICATED
                  .withDescription("etcdserver: invalid auth token")
                  .asRuntimeException();
            }
          }
          delegate().start(listener, headers);
        }
      };
    }
  }

  private final class Login<Q, R> extends ClientCall<Q, R> {
    @Override
    @SuppressWarnings("unchecked") // The method is Authenticate.
    public void start(Listener<R> listener, Metadata headers) {
      String token = "token " + logins.size();
      world.time.after(
          loginTime,
          () -> {
            if (rejectsPassword) {
              listener.onClose(Status.INVALID_ARGUMENT, new Metadata());
              return;
            }
            members.forEach(each -> each.lastSeenNanos.put(token, world.nanos()));
            listener.onMessage((R) AuthenticateResponse.newBuilder().setToken(token).build());
            listener.onClose(Status.OK, new Metadata());
          });
    }

    @Override
    public void request(int messages) {}

    @Override
    public void cancel(String message, Throwable cause) {}

    @Override
    public void halfClose() {}

    @Override
    public void sendMessage(Q message) {}
  }

  @BeforeEach
  void acquireLock() {
    registry =
        new Registry(
            RegistryConfig.defaults(),
            List.of(),
            members.stream().map(each -> ClientInterceptors.intercept(each, each.network)).toList(),
            new EtcdClient.User("shop", "secret"),
            new Registry.Environment(
                world.time.timers(),
                world.time.ticker(),
                world.time::now,
                Runnable::run,
                () -> world.time.random().nextLong() >>> 1),
            () -> {});
    CompletableFuture<HeldLock> acquired = registry.lock("job");
    world.await(() -> assertThat(acquired).isCompleted());
    lock = acquired.join();
    logins.clear();
  }

  @AfterEach
  void stop() {
    registry.close();
    world.close();
  }

  @Test
  void a_failover_needs_no_login_and_costs_one_request_a_minute() {
    Faults idle = members.getLast().network;
    long before = idle.count(KVGrpc.getTxnMethod());
    world.advance(TOKEN_TTL.plusSeconds(90));
    assertThat(idle.count(KVGrpc.getTxnMethod()) - before).isEqualTo(6);

    members.getFirst().network.kill();
    world.advance(INTERVAL);

    assertThat(logins).isEmpty();
    assertThat(lock.isHeld()).isTrue();
  }

  @Test
  void restarted_members_cause_one_login_for_which_no_request_waits() {
    loginTime = Duration.ofSeconds(2);
    members.get(1).lastSeenNanos.clear();
    members.get(2).lastSeenNanos.clear();
    world.advance(Duration.ofSeconds(50));
    world.await(() -> assertThat(logins).isNotEmpty());

    CompletableFuture<?> read = registry.services();
    world.advance(Duration.ofMillis(100));
    assertThat(read).isCompleted();

    world.advance(loginTime);
    members.getFirst().network.kill();
    world.advance(INTERVAL);
    assertThat(logins).containsExactly(members.get(1));
    assertThat(lock.isHeld()).isTrue();
  }

  @Test
  void requests_keep_the_old_token_if_the_background_login_fails() {
    rejectsPassword = true;
    members.getLast().lastSeenNanos.clear();

    world.advance(INTERVAL.multipliedBy(2));

    assertThat(logins).containsExactly(members.getLast(), members.getLast());
    assertThat(lock.isHeld()).isTrue();
  }

  @Test
  void a_rejected_hedge_causes_no_login() {
    members.getLast().lastSeenNanos.clear();

    members.getFirst().network.suspend();
    world.advance(Duration.ofSeconds(30));

    assertThat(logins).isEmpty();
    assertThat(lock.isHeld()).isTrue();
  }
}
