package io.quorate.core.internal.tx.engine;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.concurrent.InFlightCounter;
import io.quorate.core.internal.tx.PooledCalls;
import io.quorate.core.time.Timers;
import io.quorate.core.tx.CallLimit;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.machine.Call;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.core.tx.runtime.CallScope;
import io.quorate.core.tx.runtime.RuntimePort;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Performs calls, each on a thread of its own, and sees to it that each is answered once: by the
 * participant, or as unknown when its time is up. A call whose time is up is interrupted first and
 * given a moment to end, so that its effect and that of the next attempt do not overlap where that
 * can be avoided.
 */
final class CallRunner {
  private static final Timers.Timer NONE = () -> {};

  private final Timers timers;
  private final Duration grace;
  private final Observers observers;
  private final Set<Running<?>> running = ConcurrentHashMap.newKeySet();
  private final InFlightCounter out = new InFlightCounter();
  private final FailureLog failures = new FailureLog(Loggers.runtime());
  private volatile boolean stopped;
  private volatile boolean isDraining;

  CallRunner(Timers timers, Duration grace, Observers observers) {
    this.timers = timers;
    this.grace = grace;
    this.observers = observers;
  }

  /**
   * Starts the call; {@code handler} gets its verdict, once, in the background. Once draining,
   * nothing is started and {@code handler} is not called.
   *
   * @param threads provides the call's thread
   * @return cancels the call: interrupts it, and leaves it the rest of its time to end
   */
  <S> Runnable start(
      TransactionProtocol<S> protocol,
      S state,
      Call call,
      Executor threads,
      RuntimePort.ReplyHandler handler) {
    Running<S> run = new Running<>(protocol, state, call, handler);
    out.begin();
    running.add(run);
    // Asked after it was added: stopping interrupts all it finds, and starting asks last.
    if (isDraining) {
      run.discard();
    } else {
      threads.execute(run);
    }
    return run::cancel;
  }

  /**
   * Makes the call on this thread. It is not interrupted when its time is up.
   *
   * @return the participant's verdict; {@code null} once draining, when no call is made
   */
  <S> @Nullable Verdict performInline(TransactionProtocol<S> protocol, S state, Call call) {
    out.begin();
    try {
      AtomicReference<@Nullable Throwable> thrown = new AtomicReference<>();
      Verdict verdict = verdictOf(protocol, state, call, () -> {}, thrown::set);
      if (verdict != null) {
        report(protocol, call, verdict, thrown.get());
      }
      return verdict;
    } finally {
      out.end();
    }
  }

  /**
   * Waits for a slot, runs {@code begins}, and keeps the slot until the participant's code returns.
   * Returns {@code null} without a call if the runner is draining by then.
   */
  private <S> @Nullable Verdict verdictOf(
      TransactionProtocol<S> protocol,
      S state,
      Call call,
      Runnable begins,
      Consumer<Throwable> failed) {
    CallScope.Scope scope = observers.around(call.ref());
    try {
      Optional<CallLimit> slots = protocol.slots(state, call);
      if (slots.isPresent()) {
        slots.get().acquire();
      }
      try {
        if (isDraining) {
          return null;
        }
        begins.run();
        return requireNonNull(protocol.perform(state, call, failed), "no verdict");
      } finally {
        slots.ifPresent(CallLimit::release);
      }
    } catch (InterruptedException waiting) {
      Thread.currentThread().interrupt();
      return new Verdict.Unknown("interrupted while waiting for a slot");
    } catch (Throwable thrown) {
      failed.accept(thrown);
      return Verdict.Unknown.of(thrown);
    } finally {
      scope.close();
    }
  }

  private void report(
      TransactionProtocol<?> protocol, Call call, Verdict verdict, @Nullable Throwable thrown) {
    if (verdict instanceof Verdict.Unknown(String cause) && !stopped) {
      failures.failed(protocol.id(), call.ref(), cause, thrown);
    }
  }

  private Timers.Timer after(Duration delay, Runnable task) {
    try {
      return timers.after(delay, task);
    } catch (IllegalStateException closed) {
      // Stopped in between: the answer is no longer needed.
      return NONE;
    }
  }

  /** Returns the number of calls in flight. */
  int inFlight() {
    return out.count();
  }

  /** Waits until no calls are out, or that long. */
  void awaitNone(Duration atMost) {
    out.awaitNone(atMost);
  }

  /** Begins no more calls; those that are running continue. */
  void drain() {
    isDraining = true;
  }

  /** Starts no more calls and interrupts all that are out. */
  void stop() {
    drain();
    stopped = true;
    running.forEach(Running::interrupt);
  }

  private final class Running<S> implements Runnable {
    private final S state;
    private final TransactionProtocol<S> protocol;
    private final Call call;
    private final RuntimePort.ReplyHandler handler;

    /**
     * Held while deciding whether the participant or the timeout answers, so that an interrupt
     * never hits code that runs after the call.
     */
    private final ReentrantLock decision = new ReentrantLock();

    private volatile @Nullable Thread thread;
    private boolean answered;
    private boolean interrupted;
    private volatile Timers.Timer timeout = NONE;

    private volatile boolean cancelled;
    private volatile @Nullable Throwable thrown;

    Running(TransactionProtocol<S> protocol, S state, Call call, RuntimePort.ReplyHandler handler) {
      this.protocol = protocol;
      this.call = call;
      this.handler = handler;
      this.state = state;
    }

    @Override
    public void run() {
      decision.lock();
      try {
        thread = Thread.currentThread();
        if (cancelled || interrupted) {
          interruptThread();
        }
      } finally {
        decision.unlock();
      }
      finish(verdictOf(protocol, state, call, this::limit, failure -> thrown = failure));
    }

    private void interruptThread() {
      Thread performing = thread;
      if (performing != null) {
        performing.interrupt();
        if (!performing.isVirtual() && protocol instanceof PooledCalls pooled) {
          Thread.startVirtualThread(() -> pooled.abort(call.ref()));
        }
      }
    }

    /** The time limit counts neither the wait for a slot nor that for a processor. */
    private void limit() {
      timeout = after(call.timeout(), this::interrupt);
    }

    void cancel() {
      decision.lock();
      try {
        if (!answered) {
          cancelled = true;
          interruptThread();
        }
      } finally {
        decision.unlock();
      }
    }

    /** Time is up, or the coordinator closes: the call has a moment to end by itself. */
    void interrupt() {
      decision.lock();
      try {
        if (!answered) {
          interrupted = true;
          interruptThread();
          timeout = after(grace, () -> Thread.startVirtualThread(this::giveUp));
        }
      } finally {
        decision.unlock();
      }
    }

    private void giveUp() {
      finish(noAnswer());
    }

    private Verdict.Unknown noAnswer() {
      return new Verdict.Unknown(
          stopped ? "the coordinator stopped" : "no answer within " + call.timeout());
    }

    void finish(@Nullable Verdict verdict) {
      boolean cutShort;
      decision.lock();
      try {
        if (answered) {
          return;
        }
        answered = true;
        timeout.cancel();
        cutShort = interrupted;
        // Clears an interrupt, wherever it came from: it must not reach code that runs after the
        // call.
        Thread.interrupted();
      } finally {
        decision.unlock();
      }
      try {
        if (verdict == null) {
          return;
        }
        Verdict taken = cutShort && verdict instanceof Verdict.Unknown ? noAnswer() : verdict;
        if (!cancelled) {
          report(protocol, call, taken, thrown);
        }
        handler.accept(taken, Thread.currentThread().equals(thread));
      } finally {
        discard();
      }
    }

    /**
     * No longer out: only now, so that a thread that waits for that sees what follows from the
     * answer.
     */
    void discard() {
      running.remove(this);
      out.end();
    }
  }
}
