package io.quorate.registry;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.etcd.api.AuthGrpc;
import io.quorate.etcd.api.AuthenticateResponse;
import io.quorate.etcd.api.LeaseGrpc;
import io.quorate.etcd.api.TxnResponse;
import io.quorate.registry.internal.EtcdClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Three members that hash passwords and keep simple tokens as etcd does, in virtual time. Quorate's
 * own etcd, which has no users, serves their other requests.
 */
final class PasswordEtcd implements AutoCloseable {
  static final Duration TOKEN_TTL = Duration.ofMinutes(5);
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  final VirtualWorld world = new VirtualWorld();
  final List<Member> members = IntStream.rangeClosed(1, 3).mapToObj(Member::new).toList();

  /** The member of each login. */
  final List<Member> logins = new ArrayList<>();

  /** How long a member hashes. It hashes one password at a time, also for a cancelled login. */
  Duration loginTime = Duration.ZERO;

  boolean rejectsPassword;

  /** The logins that have been neither answered nor cancelled. */
  int openLogins;

  /** Tokens with a log index that the members have not reached, so that their requests hang. */
  private final Set<String> ahead = new HashSet<>();

  private final List<Registry> registries = new ArrayList<>();

  final class Member extends Channel {
    final Faults network = new Faults();
    final Map<String, Long> lastSeenNanos = new HashMap<>();

    /** Whether the member accepts logins, but never answers them. */
    boolean swallowsLogins;

    boolean hasLeader = true;

    private final long id;
    private long hashingUntilNanos = world.nanos();

    Member(long id) {
      this.id = id;
    }

    /** Returns the member behind its faults. */
    Channel channel() {
      return ClientInterceptors.intercept(this, network);
    }

    @Override
    public String authority() {
      return "member" + id;
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
      return method.equals(AuthGrpc.getAuthenticateMethod())
          ? new LocalCall<>(this::logIn)
          : new Request<>(method, options);
    }

    @SuppressWarnings("unchecked") // The method is Authenticate.
    private <Q, R> void logIn(LocalCall<Q, R> call) {
      logins.add(this);
      openLogins++;
      call.onClose = () -> openLogins--;
      if (swallowsLogins) {
        return;
      }
      String token = "token " + logins.size();
      hashingUntilNanos = Math.max(hashingUntilNanos, world.nanos()) + loginTime.toNanos();
      world.time.after(
          Duration.ofNanos(hashingUntilNanos - world.nanos()),
          () -> {
            if (rejectsPassword) {
              call.close(
                  Status.INVALID_ARGUMENT.withDescription("etcdserver: authentication failed"));
            } else {
              members.forEach(each -> each.lastSeenNanos.put(token, world.nanos()));
              call.respond((R) AuthenticateResponse.newBuilder().setToken(token).build());
            }
          });
    }

    private final class Request<Q, R> extends ClientInterceptors.CheckedForwardingClientCall<Q, R> {
      private final boolean checksToken;
      private boolean isHeld;

      Request(MethodDescriptor<Q, R> method, CallOptions options) {
        super(world.member.newCall(method, options));
        checksToken = !method.equals(LeaseGrpc.getLeaseKeepAliveMethod());
      }

      @Override
      protected void checkedStart(Listener<R> listener, Metadata headers) {
        if (!hasLeader && headers.keys().contains("hasleader")) {
          throw Status.UNAVAILABLE.withDescription("etcdserver: no leader").asRuntimeException();
        }
        String token = headers.get(TOKEN);
        if (ahead.contains(token)) {
          isHeld = checksToken;
        } else if (token != null) {
          lastSeenNanos.values().removeIf(seen -> world.nanos() - seen > TOKEN_TTL.toNanos());
          if (lastSeenNanos.replace(token, world.nanos()) == null) {
            throw Status.UNAUTHENTICATED
                .withDescription("etcdserver: invalid auth token")
                .asRuntimeException();
          }
        }
        delegate()
            .start(
                new SimpleForwardingClientCallListener<>(listener) {
                  @Override
                  public void onMessage(R response) {
                    delegate().onMessage(withMemberId(response));
                  }
                },
                headers);
      }

      @Override
      public void sendMessage(Q request) {
        if (!isHeld) {
          super.sendMessage(request);
        }
      }

      @Override
      public void halfClose() {
        if (!isHeld) {
          super.halfClose();
        }
      }
    }

    @SuppressWarnings("unchecked") // A response keeps its type.
    private <R> R withMemberId(R response) {
      return response instanceof TxnResponse txn
          ? (R) txn.toBuilder().setHeader(txn.getHeader().toBuilder().setMemberId(id)).build()
          : response;
    }
  }

  /** A call that the member answers itself. */
  private static final class LocalCall<Q, R> extends ClientCall<Q, R> {
    private final Consumer<LocalCall<Q, R>> onStart;
    private Runnable onClose;
    private Listener<R> listener;

    LocalCall(Consumer<LocalCall<Q, R>> onStart) {
      this.onStart = onStart;
    }

    void respond(R response) {
      if (listener != null) {
        listener.onMessage(response);
        close(Status.OK);
      }
    }

    void close(Status status) {
      Listener<R> open = listener;
      listener = null;
      if (open != null) {
        onClose.run();
        open.onClose(status, new Metadata());
      }
    }

    @Override
    public void start(Listener<R> caller, Metadata headers) {
      listener = caller;
      onStart.accept(this);
    }

    @Override
    public void cancel(String message, Throwable cause) {
      close(Status.CANCELLED.withDescription(message));
    }

    @Override
    public void request(int messages) {}

    @Override
    public void halfClose() {}

    @Override
    public void sendMessage(Q message) {}
  }

  /** Opens a registry that lists all members. */
  Registry open() {
    return open(members.stream().map(Member::channel).toList());
  }

  Registry open(List<Channel> channels) {
    registries.add(
        new Registry(
            RegistryConfig.defaults(),
            List.of(),
            channels,
            new EtcdClient.User("shop", "secret"),
            new Registry.Environment(
                world.time.timers(),
                world.time.ticker(),
                world.time::now,
                Runnable::run,
                () -> world.time.random().nextLong() >>> 1),
            () -> {}));
    return registries.getLast();
  }

  /** Restarts all members, which forget their tokens. */
  void restart() {
    for (Member member : members) {
      member.network.kill();
      member.lastSeenNanos.clear();
      member.network.heal();
    }
  }

  /** Restarts all members with a new log, as a restore does. The keys stay. */
  void restore() {
    members.forEach(member -> ahead.addAll(member.lastSeenNanos.keySet()));
    restart();
  }

  @Override
  public void close() {
    registries.forEach(Registry::close);
    world.close();
  }
}
