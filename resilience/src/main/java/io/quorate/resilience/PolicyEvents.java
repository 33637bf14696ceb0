package io.quorate.resilience;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs state changes and passes them to listeners. Changes happen on the shared timer thread and
 * under locks, so listeners run on an executor, one event at a time and in order.
 */
final class PolicyEvents implements StateListener {
  private static final Logger LOG = LoggerFactory.getLogger(Policy.class);

  /** Events beyond this backlog are logged but not delivered. */
  private static final int BACKLOG_MAX = 1_000;

  private final String name;
  private final Executor executor;
  private final List<Consumer<? super PolicyEvent>> listeners = new CopyOnWriteArrayList<>();
  private final Queue<PolicyEvent> backlog = new LinkedBlockingQueue<>(BACKLOG_MAX);
  private final AtomicInteger undelivered = new AtomicInteger();

  PolicyEvents(String name, Executor executor) {
    this.name = name;
    this.executor = executor;
  }

  /** Adds a listener, and returns the action that removes it. */
  Runnable subscribe(Consumer<? super PolicyEvent> listener) {
    Consumer<PolicyEvent> subscription = requireNonNull(listener, "listener")::accept;
    listeners.add(subscription);
    return () -> listeners.remove(subscription);
  }

  @Override
  public void changed(PolicyEvent.Type type, String detail) {
    switch (type) {
      case BREAKER_OPENED -> LOG.warn("resilience.breaker.opened name={} reason={}", name, detail);
      case BREAKER_HALF_OPENED -> LOG.info("resilience.breaker.half-opened name={}", name);
      case BREAKER_CLOSED -> LOG.info("resilience.breaker.closed name={}", name);
      case SHEDDING_STARTED ->
          LOG.warn("resilience.shedding.started name={} reason={}", name, detail);
      case SHEDDING_STOPPED -> LOG.info("resilience.shedding.stopped name={}", name);
    }
    if (!listeners.isEmpty()
        && backlog.offer(new PolicyEvent(name, type, detail))
        && undelivered.getAndIncrement() == 0) {
      executor.execute(this::deliver);
    }
  }

  private void deliver() {
    do {
      PolicyEvent event = backlog.remove();
      for (Consumer<? super PolicyEvent> listener : listeners) {
        try {
          listener.accept(event);
        } catch (RuntimeException | Error e) {
          LOG.error("resilience.listener.failed name={} event={}", name, event.type(), e);
        }
      }
    } while (undelivered.decrementAndGet() > 0);
  }
}
