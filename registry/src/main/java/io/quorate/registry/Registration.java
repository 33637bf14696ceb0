package io.quorate.registry;

import static java.util.Objects.requireNonNull;

import io.quorate.registry.internal.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An instance that others can find, until {@link #close}. Whatever happens to its key or to etcd,
 * it is published again as soon as possible.
 *
 * <p><b>Threads.</b> All methods may be called by any thread; none waits for etcd.
 */
public final class Registration implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Registration.class);

  private final EventLoop loop;
  private final Results results;
  private final Executor executor;
  private final CompletableFuture<Long> published = new CompletableFuture<>();
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final Publication publication;
  private Optional<HealthCheck> health = Optional.empty();

  /** What others shall see. */
  private final AtomicReference<Instance> wanted;

  private final Consumer<Registration> closed;

  /** Makes the part that writes the key; it tells the events to the given consumer. */
  interface Publisher {
    Publication publish(Consumer<RegistrationEvent> events);
  }

  Registration(
      Instance instance,
      EventLoop loop,
      Executor executor,
      Publisher publisher,
      Consumer<Registration> closed) {
    wanted = new AtomicReference<>(instance);
    this.loop = loop;
    this.results = new Results(loop, executor);
    this.executor = executor;
    this.closed = closed;
    publication = publisher.publish(this::tell);
  }

  private void tell(RegistrationEvent event) {
    listeners.forEach(each -> each.tell(event));
    // After that: who waits for it and then adds a listener is told of later events only.
    if (event instanceof RegistrationEvent.Published first) {
      published.complete(first.revision());
    }
  }

  Publication publication() {
    return publication;
  }

  /**
   * Completes when others can see the instance for the first time, with the revision; fails if it
   * is closed before.
   */
  public CompletableFuture<Long> published() {
    return results.of(published);
  }

  /** Calls a listener for each event from now on, one after the other, in their order. */
  public void onEvent(Consumer<? super RegistrationEvent> listener) {
    listeners.add(new Listener(requireNonNull(listener, "listener")));
  }

  private final class Listener {
    private final Consumer<? super RegistrationEvent> code;

    /** Ends with the call for the latest event. */
    private CompletableFuture<Void> calls = CompletableFuture.completedFuture(null);

    Listener(Consumer<? super RegistrationEvent> code) {
      this.code = code;
    }

    /** Used on the loop. */
    void tell(RegistrationEvent event) {
      calls =
          calls.thenRunAsync(
              () -> {
                try {
                  code.accept(event);
                } catch (RuntimeException | Error failure) {
                  log.error("registry.listener.failed", failure);
                }
              },
              executor);
    }
  }

  /**
   * Changes what others see of the instance: its weight, metadata, status and the like.
   *
   * @param change must keep service and id; may be called more than once, if others make changes at
   *     the same time
   */
  public void update(UnaryOperator<Instance> change) {
    wanted.updateAndGet(
        before -> {
          Instance after = change.apply(before);
          if (!after.service().equals(before.service()) || !after.id().equals(before.id())) {
            throw new IllegalArgumentException(
                "instance: %s/%s (expected: %s/%s)"
                    .formatted(after.service(), after.id(), before.service(), before.id()));
          }
          return after;
        });
    loop.execute(
        () -> {
          Instance latest = wanted.get();
          if (!latest.equals(publication.instance())) {
            publication.change(latest);
          }
        });
  }

  /**
   * Keeps the status in step with the health of the service: {@code STARTING} after three failures
   * in a row, {@code SERVING} after two successes. An instance that is draining stays so.
   *
   * @param check may take long; an exception counts as a failure
   */
  public void checkHealth(Duration every, BooleanSupplier check) {
    if (every.isNegative() || every.isZero()) {
      throw new IllegalArgumentException("every: %s (expected: > 0)".formatted(every));
    }
    HealthCheck next =
        new HealthCheck(
            loop,
            executor,
            every,
            check,
            isWell -> {
              Instance.Status status = isWell ? Instance.Status.SERVING : Instance.Status.STARTING;
              update(now -> now.status() == Instance.Status.DRAINING ? now : now.status(status));
            });
    loop.execute(
        () -> {
          health.ifPresent(HealthCheck::close);
          health = Optional.of(next);
          next.begin();
        });
  }

  /** Removes the instance; the future completes when that is done or given up. */
  public CompletableFuture<Void> end() {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    loop.execute(
        () -> {
          closed.accept(this);
          var unused = stop().thenAccept(ended::complete);
        });
    return results.of(ended);
  }

  /** On the loop. */
  CompletableFuture<Void> stop() {
    health.ifPresent(HealthCheck::close);
    published.completeExceptionally(new IllegalStateException("registration: closed"));
    return publication.close();
  }

  /** Removes the instance, and waits until that is done or given up. */
  @Override
  public void close() {
    end().join();
  }
}
