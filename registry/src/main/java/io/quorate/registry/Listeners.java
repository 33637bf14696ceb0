package io.quorate.registry;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers state updates to listeners on an executor. Each listener is called serially, and updates
 * are conflated: a slow listener gets only the latest state. A listener that throws stays
 * registered.
 */
final class Listeners<T> {
  private static final Logger log = LoggerFactory.getLogger(Listeners.class);

  private final Executor executor;
  private final List<Delivery> all = new CopyOnWriteArrayList<>();

  Listeners(Executor executor) {
    this.executor = executor;
  }

  /**
   * Adds a listener.
   *
   * @param loop the event loop on which {@link #dispatch} is called
   * @param initial supplies the first state to deliver, or null if there is none yet
   * @return a handle that removes the listener
   */
  AutoCloseable add(
      Executor loop, Consumer<? super T> listener, Supplier<? extends @Nullable T> initial) {
    Delivery delivery = new Delivery(listener);
    loop.execute(() -> {
      all.add(delivery);
      // Checked after adding, because another thread may close the handle at any time.
      if (delivery.isClosed) {
        all.remove(delivery);
        return;
      }
      T first = initial.get();
      if (first != null) {
        delivery.offer(first);
      }
    });
    return delivery;
  }

  /** Returns the number of registered listeners. */
  int size() {
    return all.size();
  }

  void dispatch(T state) {
    all.forEach(each -> each.offer(state));
  }

  void close() {
    all.forEach(Delivery::close);
  }

  private final class Delivery implements AutoCloseable {
    private final Consumer<? super T> listener;

    /** The latest state whose delivery has not finished; null when idle. */
    private final AtomicReference<@Nullable T> pending = new AtomicReference<>();

    private volatile boolean isClosed;

    Delivery(Consumer<? super T> listener) {
      this.listener = listener;
    }

    void offer(T state) {
      // If a state was pending, a delivery task is already active and will pick this one up.
      if (!isClosed && pending.getAndSet(state) == null) {
        submit();
      }
    }

    private void submit() {
      try {
        executor.execute(this::deliver);
      } catch (RejectedExecutionException registryClosed) {
        close();
      }
    }

    private void deliver() {
      T state = pending.get();
      if (isClosed || state == null) {
        return;
      }
      try {
        listener.accept(state);
      } catch (RuntimeException | Error failure) {
        log.error("registry.listener.failed", failure);
      }
      if (!pending.compareAndSet(state, null) && !isClosed) {
        submit();
      }
    }

    @Override
    public void close() {
      isClosed = true;
      all.remove(this);
    }
  }
}
