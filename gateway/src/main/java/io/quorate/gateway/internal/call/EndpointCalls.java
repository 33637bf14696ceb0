package io.quorate.gateway.internal.call;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.core.time.Ticker;
import io.quorate.gateway.internal.balance.EndpointSelector;
import io.quorate.gateway.internal.health.EndpointHealth;
import io.quorate.gateway.internal.health.Visit;
import io.quorate.gateway.internal.health.Visits;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.resilience.CallTimeoutException;
import io.quorate.resilience.Classification;
import io.quorate.resilience.Classifier;
import io.quorate.resilience.Policy;
import io.quorate.resilience.PolicyInterceptor;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the calls to one gRPC target under their policy, if there is one, and tracks the health of
 * its endpoints. All channels to the target share one instance, and must use the {@code
 * EndpointBalancer}.
 *
 * <p>A gRPC call counts as a success from its first response message, and abandoning a response
 * stream is no failure. The circuit breaker still counts an ejected endpoint's calls that exceed a
 * {@code slowAfter} below the timeout.
 *
 * <p>gRPC servers usually send their headers with the first message. Until then, an unmarked stream
 * holds a probe of a half-open circuit breaker, and its timeout counts as a failure. A subscription
 * holds no probe, and the breaker counts its headers and errors, but not its timeouts. This also
 * applies with {@code descriptors: none}.
 */
public final class EndpointCalls implements ClientInterceptor {
  /** How many disconnected endpoints are remembered before their state is dropped. */
  private static final int STALE_ENDPOINTS_MAX = 1_000;

  private final EndpointHealth.Group group;
  private final @Nullable Policy policy;
  private final Map<SocketAddress, EndpointHealth> endpoints = new ConcurrentHashMap<>();

  private volatile EndpointSelector.Endpoints latest =
      new EndpointSelector.Endpoints(List.of(), List.of());

  /** Creates the interceptor for a target. */
  public EndpointCalls(String target, @Nullable Policy policy) {
    this.group = new EndpointHealth.Group(target, Ticker.system());
    this.policy = policy;
  }

  /** Returns the policy of the calls, if they have one. */
  public Optional<Policy> policy() {
    return Optional.ofNullable(policy);
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    Exchange exchange = Backend.exchange(options);
    Attempts attempts = new Attempts(next, exchange);
    return policy == null
        ? attempts.newCall(method, options)
        : new PolicyInterceptor(policy.classify(attempts)).interceptCall(method, options, attempts);
  }

  /** Returns the endpoints that are ejected or unreachable, as of the latest call. */
  public Stream<SocketAddress> ejected() {
    EndpointSelector.Endpoints now = latest;
    return Stream.concat(
        now.unreachable().stream(),
        now.connected().stream().filter(each -> health(each).isEjected()));
  }

  private EndpointHealth health(SocketAddress address) {
    EndpointHealth known = endpoints.get(address);
    return known != null
        ? known
        : endpoints.computeIfAbsent(address, none -> new EndpointHealth(group, address));
  }

  private static boolean isServerError(Status status) {
    return switch (status.getCode()) {
      case UNAVAILABLE, INTERNAL, UNKNOWN, DATA_LOSS -> true;
      default -> false;
    };
  }

  /** Creates and classifies the attempts of one call. */
  private final class Attempts extends Channel implements Classifier {
    private final Channel next;
    private final Visits visits;

    /** False for the gateway's own reflection calls, which even a broken service can serve. */
    private final boolean isFromClient;

    Attempts(Channel next, @Nullable Exchange exchange) {
      this.next = next;
      visits = new Visits(() -> exchange != null && exchange.isClientSlower());
      isFromClient = exchange != null;
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
      return isFromClient
          ? new TrackedCall<>(next, method, options, visits)
          : next.newCall(method, options);
    }

    @Override
    public String authority() {
      return next.authority();
    }

    @Override
    public @Nullable Classification classify(@Nullable Object outcome) {
      if (outcome instanceof CallTimeoutException) {
        return visits.classifyTimeout();
      }
      if (!(outcome instanceof StatusRuntimeException error)) {
        return null;
      }
      if (error.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
        return visits.classifyTimeout();
      }
      return isServerError(error.getStatus()) ? visits.classifyFailure() : null;
    }
  }

  /** One attempt, which selects its endpoint and reports the outcome. */
  private final class TrackedCall<Q, A> extends ForwardingClientCall<Q, A>
      implements EndpointSelector {
    private final ClientCall<Q, A> call;
    private final Visits visits;
    private final @Nullable ClientDeadline clientDeadline;
    private final boolean mayBeQuiet;
    private final AtomicReference<@Nullable AtomicInteger> occupied = new AtomicReference<>();
    private volatile @Nullable Visit visit;
    private volatile boolean isClosed;

    TrackedCall(Channel next, MethodDescriptor<Q, A> method, CallOptions options, Visits visits) {
      this.visits = visits;
      clientDeadline = options.getOption(ClientDeadline.KEY);
      mayBeQuiet = CallRules.streamsResponses(method.getType());
      call = next.newCall(method, options.withOption(EndpointSelector.KEY, this));
    }

    @Override
    protected ClientCall<Q, A> delegate() {
      return call;
    }

    @Override
    public void occupy(AtomicInteger streams) {
      streams.incrementAndGet();
      leave(occupied.getAndSet(streams));
      if (isClosed) {
        leave(occupied.getAndSet(null));
      }
    }

    private static void leave(@Nullable AtomicInteger streams) {
      if (streams != null) {
        streams.decrementAndGet();
      }
    }

    @Override
    public @Nullable SocketAddress select(Supplier<SocketAddress> next, Endpoints all) {
      latest = all;
      List<SocketAddress> connected = all.connected();
      if (connected.isEmpty()) {
        return null;
      }
      report(Visit::release);
      if (endpoints.size() > connected.size() + STALE_ENDPOINTS_MAX) {
        endpoints.keySet().retainAll(Set.copyOf(connected));
      }
      Visits.Choice<SocketAddress> choice =
          visits.select(next, connected, EndpointCalls.this::health);
      visit = choice.visit();
      return choice.endpoint();
    }

    private void report(Consumer<Visit> outcome) {
      Visit current = visit;
      if (current != null) {
        outcome.accept(current);
      }
    }

    private Consumer<Visit> outcomeOf(Status status) {
      boolean isExpired = status.getCode() == Status.Code.DEADLINE_EXCEEDED;
      if (status.getCause() instanceof TimeoutException
          && status.getCode() == Status.Code.CANCELLED) {
        return Visit::timedOut; // The idle timeout.
      }
      boolean isCancelled = status.getCode() == Status.Code.CANCELLED;
      if ((isExpired || isCancelled)
          && clientDeadline != null
          && clientDeadline.deadline().isExpired()) {
        return mayBeQuiet ? Visit::release : Visit::missedDeadline;
      }
      if (isCancelled) {
        return mayBeQuiet ? Visit::release : Visit::abandoned;
      }
      return isExpired ? Visit::timedOut : isServerError(status) ? Visit::failed : Visit::succeeded;
    }

    @Override
    public void start(Listener<A> listener, Metadata headers) {
      call.start(
          new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onMessage(A message) {
              report(Visit::succeeded);
              super.onMessage(message);
            }

            @Override
            public void onClose(Status received, Metadata trailers) {
              Status status = UpstreamErrors.excuseSize(received, trailers);
              isClosed = true;
              leave(occupied.getAndSet(null));
              report(outcomeOf(status));
              super.onClose(status, trailers);
            }
          },
          headers);
    }
  }
}
