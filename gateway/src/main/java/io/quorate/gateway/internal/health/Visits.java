package io.quorate.gateway.internal.health;

import io.quorate.resilience.Classification;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Selects the endpoints for the attempts of one request, and remembers them. Thread-safe. */
public final class Visits {
  /** How often the load balancer is asked for another endpoint. */
  private static final int DRAWS_MAX = 8;

  /** A selected endpoint, and the recipient of the attempt's outcome. */
  public record Choice<E>(E endpoint, Visit visit) {}

  private final BooleanSupplier isClientSlower;
  private final AtomicReference<@Nullable Link> latest = new AtomicReference<>();

  /** The visits so far, latest first. Most requests have only one. */
  private record Link(Visit visit, @Nullable Link earlier) {}

  /** Creates the state of a request whose timeouts may be the client's fault. */
  public Visits(BooleanSupplier isClientSlower) {
    this.isClientSlower = isClientSlower;
  }

  /**
   * Selects an endpoint, in this order: a healthy one from the load balancer that this request has
   * not tried, one that it has tried, any other healthy one, and an ejected one. An endpoint that
   * is due for a probe counts as healthy for a first attempt.
   *
   * @param next returns the load balancer's next choice
   * @param all the candidates, including those that the load balancer keeps in reserve
   */
  public <E> Choice<E> select(Supplier<E> next, List<E> all, Function<E, EndpointHealth> health) {

    Choice<E> tried = null;
    for (int i = 0; i < DRAWS_MAX; i++) {
      Choice<E> drawn = choose(all, health, next.get());
      if (!hasTried(drawn.visit.endpoint())) {
        if (isAdmitted(drawn.visit)) {
          return begin(drawn);
        }
      } else if (!drawn.visit.wasEjected()) {
        tried = drawn;
      }
    }
    if (tried != null) {
      return begin(tried);
    }
    for (E each : all) {
      Choice<E> other = choose(all, health, each);
      if (isAdmitted(other.visit)) {
        return begin(other);
      }
    }
    return begin(choose(all, health, all.get(ThreadLocalRandom.current().nextInt(all.size()))));
  }

  private <E> Choice<E> choose(List<E> all, Function<E, EndpointHealth> health, E endpoint) {
    return new Choice<>(
        endpoint,
        new Visit(health.apply(endpoint), () -> all.stream().map(health), isClientSlower));
  }

  /** Returns whether no endpoint has been selected yet. */
  public boolean isFirst() {
    return latest.get() == null;
  }

  private boolean hasTried(EndpointHealth endpoint) {
    for (Link link = latest.get(); link != null; link = link.earlier()) {
      if (link.visit().endpoint().equals(endpoint)) {
        return true;
      }
    }
    return false;
  }

  private boolean isAdmitted(Visit visit) {
    return !visit.wasEjected() || (isFirst() && visit.endpoint().admits(visit));
  }

  private <E> Choice<E> begin(Choice<E> choice) {
    latest.updateAndGet(earlier -> new Link(choice.visit, earlier));
    return choice;
  }

  private @Nullable Visit last() {
    Link link = latest.get();
    return link == null ? null : link.visit();
  }

  /**
   * Classifies a timeout of the latest attempt for the route's policy; null leaves that to the
   * policy. The endpoint is charged first: when many requests to it time out together, it must be
   * ejected before they can open the circuit breaker of the whole route.
   */
  public @Nullable Classification classifyTimeout() {
    if (isClientSlower.getAsBoolean()) {
      return Classification.ignored();
    }
    Visit visit = last();
    if (visit != null) {
      visit.timedOut();
    }
    Classification failure = classifyFailure();
    return failure == null ? null : failure.retryable();
  }

  /** Like {@link #classifyTimeout}, for another failure, which has already been reported. */
  public @Nullable Classification classifyFailure() {
    Visit visit = last();
    return visit != null && visit.isReplaced() ? Classification.failure().uncounted() : null;
  }
}
