package io.quorate.registry.internal;

import static java.util.stream.Collectors.joining;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.quorate.core.time.Timers;
import io.quorate.etcd.api.AuthGrpc;
import io.quorate.etcd.api.AuthenticateRequest;
import io.quorate.etcd.api.AuthenticateResponse;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to the members of an etcd cluster. All requests go to one member until it fails,
 * and then to the next. Every request has a timeout, and every failure to connect or authenticate
 * goes to the member's {@link FailureLog}.
 *
 * <p>Used on the {@link EventLoop}, where all futures complete.
 */
public final class EtcdClient {
  private static final Logger log = LoggerFactory.getLogger(EtcdClient.class);

  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  /** Makes a member without a leader reject requests instead of waiting for an election. */
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  /**
   * The credentials of an etcd user.
   *
   * @param password not shown by {@link #toString}
   */
  public record User(String name, String password) {
    @Override
    public String toString() {
      return "User[" + name + "]";
    }
  }

  /**
   * A member, with a channel that adds the headers of all requests.
   *
   * @param login the sequence number of the authentication that produced the headers
   */
  public record Member(int number, Channel channel, long login) {}

  private static final class Endpoint {
    final Channel channel;
    final FailureLog failures;

    /** Whether the client has moved on from this member, and has had no response from it since. */
    boolean isDown;

    long downNanos;

    Endpoint(Channel channel, FailureLog failures) {
      this.channel = channel;
      this.failures = failures;
    }
  }

  private final EventLoop loop;
  private final List<Endpoint> members = new ArrayList<>();
  private final @Nullable User user;
  private final Duration timeout;
  private final Reports reports;
  private int current;

  /** When a unary request last succeeded. */
  private long answeredNanos;

  /** The authentication that all requests share; replaced when etcd rejects its token. */
  private @Nullable CompletableFuture<Metadata> login;

  private long logins;
  private final Set<ClientCall<?, ?>> inFlight = new HashSet<>();
  private boolean isClosed;

  /**
   * Creates a client, without connecting.
   *
   * @param channels one for each member, at least one
   * @param urls the members' addresses for the log; if there is not one for each channel, the
   *     channels' authorities are logged
   * @param user null without authentication
   * @param timeout of each request
   */
  public EtcdClient(
      EventLoop loop,
      List<Channel> channels,
      List<URI> urls,
      @Nullable User user,
      Duration timeout,
      Reports reports) {
    this.loop = loop;
    for (int i = 0; i < channels.size(); i++) {
      Channel channel = channels.get(i);
      String address =
          urls.size() == channels.size() ? withoutUser(urls.get(i)) : channel.authority();
      members.add(new Endpoint(channel, new FailureLog(log, loop, address)));
    }
    this.user = user;
    this.timeout = timeout;
    this.reports = reports;
    answeredNanos = loop.nanos();
  }

  /** A URL may contain a password. */
  private static String withoutUser(URI url) {
    return url.getScheme() + "://" + String.valueOf(url.getRawAuthority()).replaceFirst(".*@", "");
  }

  Reports reports() {
    return reports;
  }

  /** Returns when a unary request last succeeded. */
  long answeredNanos() {
    return answeredNanos;
  }

  /** Returns the number of members; any thread. */
  public int members() {
    return members.size();
  }

  /** Returns the address and the latest failure of each member that has one; any thread. */
  public Optional<String> failures() {
    String all =
        members.stream()
            .map(each -> each.failures.current())
            .filter(Objects::nonNull)
            .collect(joining("; "));
    return all.isEmpty() ? Optional.empty() : Optional.of(all);
  }

  /** Returns whether every member has failed at or after the given time, and not recovered. */
  public boolean haveAllFailedSince(long nanos) {
    return members.stream().allMatch(each -> each.isDown && each.downNanos - nanos >= 0);
  }

  /** Returns the member in use, after authenticating if necessary. */
  public CompletableFuture<Member> member() {
    // After a long outage gRPC's own backoff is up to two minutes; the callers have a shorter one.
    if (members.get(current).channel instanceof ManagedChannel channel
        && channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      channel.resetConnectBackoff();
    }
    CompletableFuture<Metadata> present = login;
    if (present == null) {
      present = authenticate();
      login = present.isCompletedExceptionally() ? null : present;
    }
    long used = logins;
    return present.thenApply(
        headers ->
            new Member(
                current,
                ClientInterceptors.intercept(
                    members.get(current).channel,
                    MetadataUtils.newAttachHeadersInterceptor(headers)),
                used));
  }

  private CompletableFuture<Metadata> authenticate() {
    logins++;
    Metadata headers = new Metadata();
    headers.put(HAS_LEADER, "true");
    if (user == null) {
      return CompletableFuture.completedFuture(headers);
    }
    AuthenticateRequest request =
        AuthenticateRequest.newBuilder().setName(user.name()).setPassword(user.password()).build();
    Member member = new Member(current, members.get(current).channel, logins);
    CompletableFuture<AuthenticateResponse> response =
        send(member, AuthGrpc.getAuthenticateMethod(), request);
    return response.handle(
        (done, failed) -> {
          if (failed == null) {
            headers.put(TOKEN, done.getToken());
          } else if (!isAuthenticationOff(failed)) {
            login = null;
            Status status = Status.fromThrowable(failed);
            report(member, AuthGrpc.getAuthenticateMethod(), status);
            leave(member);
            throw new CompletionException(failed);
          }
          return headers;
        });
  }

  /** If an operator turns authentication on again, requests without a token report that. */
  private static boolean isAuthenticationOff(Throwable failed) {
    Status status = Status.fromThrowable(failed);
    return status.getCode() == Status.Code.FAILED_PRECONDITION
        && String.valueOf(status.getDescription()).contains("authentication is not enabled");
  }

  /**
   * Sends a request. It is retried only if the token has expired, and only once.
   *
   * @return fails with a {@link io.grpc.StatusException} or {@link io.grpc.StatusRuntimeException}
   */
  public <Q, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request) {
    return attempt(method, request, true);
  }

  private <Q, R> CompletableFuture<R> attempt(
      MethodDescriptor<Q, R> method, Q request, boolean isFirst) {
    return member()
        .thenCompose(
            member ->
                send(member, method, request)
                    .exceptionallyCompose(
                        failed -> {
                          Status status = Status.fromThrowable(failed);
                          if (dropExpiredToken(member, status) && isFirst) {
                            return attempt(method, request, false);
                          }
                          failed(member, method, status);
                          return CompletableFuture.failedFuture(failed);
                        }));
  }

  /**
   * Makes the next request authenticate again if the status reports an expired token. As in etcd's
   * own client, that includes tokens from before a change of users, roles or permissions.
   *
   * @return whether it does
   */
  boolean dropExpiredToken(Member member, Status status) {
    String why = String.valueOf(status.getDescription());
    boolean isExpired =
        user != null
            && (status.getCode() == Status.Code.UNAUTHENTICATED
                || (status.getCode() == Status.Code.INVALID_ARGUMENT
                    && (why.contains("revision of auth store is old")
                        || why.contains("user name is empty"))));
    if (isExpired && member.login == logins) {
      login = null;
    }
    return isExpired;
  }

  /** Logs a failure, and moves on to the next member if this one is at fault. */
  void failed(Member member, MethodDescriptor<?, ?> method, Status status) {
    switch (status.getCode()) {
      case NOT_FOUND, ALREADY_EXISTS, FAILED_PRECONDITION, OUT_OF_RANGE -> {
        // Ordinary results, such as an expired lease or a compacted revision.
      }
      case INVALID_ARGUMENT, PERMISSION_DENIED, UNAUTHENTICATED -> report(member, method, status);
      default -> {
        report(member, method, status);
        leave(member);
      }
    }
  }

  private void report(Member member, MethodDescriptor<?, ?> method, Status status) {
    if (isClosed) {
      return;
    }
    FailureLog failures = members.get(member.number).failures;
    switch (status.getCode()) {
      case INVALID_ARGUMENT, PERMISSION_DENIED, UNAUTHENTICATED, RESOURCE_EXHAUSTED ->
          failures.refused(method, status);
      default -> failures.unavailable(status);
    }
  }

  /** Records a successful response. */
  void succeeded(Member member, MethodDescriptor<?, ?> method) {
    Endpoint endpoint = members.get(member.number);
    endpoint.isDown = false;
    endpoint.failures.succeeded(method);
  }

  /** Cancels all requests in flight, and makes later ones fail. */
  public void close() {
    isClosed = true;
    List.copyOf(inFlight).forEach(call -> call.cancel("closed", null));
  }

  private void leave(Member member) {
    Endpoint endpoint = members.get(member.number);
    endpoint.isDown = true;
    endpoint.downNanos = loop.nanos();
    if (member.number == current) {
      current = (current + 1) % members.size();
    }
  }

  private <Q, R> CompletableFuture<R> send(
      Member member, MethodDescriptor<Q, R> method, Q request) {
    if (isClosed) {
      return CompletableFuture.failedFuture(
          Status.CANCELLED.withDescription("closed").asException());
    }
    CompletableFuture<R> response = new CompletableFuture<>();
    ClientCall<Q, R> call = member.channel.newCall(method, CallOptions.DEFAULT);
    inFlight.add(call);
    Timers.Timer limit =
        loop.after(timeout, () -> call.cancel("no response within " + timeout, null));
    ClientCalls.asyncUnaryCall(
        call,
        request,
        new StreamObserver<R>() {
          @Override
          public void onNext(R value) {
            reports.answered(method, Status.OK);
            loop.execute(
                () -> {
                  answeredNanos = loop.nanos();
                  limit.cancel();
                  inFlight.remove(call);
                  succeeded(member, method);
                  response.complete(value);
                });
          }

          @Override
          public void onError(Throwable failure) {
            reports.answered(method, Status.fromThrowable(failure));
            loop.execute(
                () -> {
                  limit.cancel();
                  inFlight.remove(call);
                  response.completeExceptionally(failure);
                });
          }

          @Override
          public void onCompleted() {
            // A proxy may close a call with OK although it has delivered no response.
            loop.execute(
                () -> {
                  if (!response.isDone()) {
                    onError(Status.INTERNAL.withDescription("no response").asException());
                  }
                });
          }
        });
    return response;
  }
}
