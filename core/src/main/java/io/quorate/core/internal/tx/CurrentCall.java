package io.quorate.core.internal.tx;

import io.quorate.core.tx.BranchRef;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The call that the current thread runs for a coordinator. It serves framework interceptors, to
 * which the application's code passes no reference. Each attempt has an instance of its own.
 */
public final class CurrentCall {
  private static final ThreadLocal<@Nullable CurrentCall> RUNNING = new ThreadLocal<>();

  private final BranchRef ref;
  private final AtomicReference<@Nullable Object> attachment = new AtomicReference<>();

  private CurrentCall(BranchRef ref) {
    this.ref = ref;
  }

  /** Runs the code of a step or participant as the current call. */
  public static <T> T run(BranchRef ref, Callable<T> code) throws Exception {
    CurrentCall outer = RUNNING.get();
    RUNNING.set(new CurrentCall(ref));
    try {
      return code.call();
    } finally {
      RUNNING.set(outer);
    }
  }

  /** Runs code as if the thread ran no call. */
  public static <T extends @Nullable Object> T suspend(Supplier<T> code) {
    CurrentCall outer = RUNNING.get();
    RUNNING.remove();
    try {
      return code.get();
    } finally {
      RUNNING.set(outer);
    }
  }

  /** Returns the current call, or {@code null} if the thread runs none. */
  public static @Nullable CurrentCall get() {
    return RUNNING.get();
  }

  /** Returns the reference that the participant must receive. */
  public BranchRef ref() {
    return ref;
  }

  /** Returns the interceptors' state for this attempt, which is the first value offered. */
  public Object attach(Object initial) {
    return Objects.requireNonNullElse(attachment.compareAndExchange(null, initial), initial);
  }
}
