package io.quorate.core.tx.runtime;

import static java.util.Objects.requireNonNull;

import io.quorate.core.time.Timers;
import io.quorate.core.tx.CallLimit;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.machine.Call;
import io.quorate.core.tx.machine.TransactionProtocol;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Performs calls, each on a virtual thread of its own, and sees to it that each is answered once:
 * by the participant, or as unknown when its time is up. A call whose time is up is interrupted
 * first and given a moment to end, so that its effect and that of the next attempt do not overlap
 * where that can be avoided.
 */
final class CallRunner {
  private static final Timers.Timer NONE = () -> {};

  private final Timers timers;
  private final Duration grace;
  private final Observers observers;
  private final Set<Running<?>> running = ConcurrentHashMap.newKeySet();
  private final InFlightCounter out = new InFlightCounter();
  private final FailureLog failures = new FailureLog();
  private volatile boolean stopped;

  CallRunner(Timers timers, Duration grace, Observers observers) {
    this.timers = timers;
    this.grace = grace;
    this.observers = observers;
  }

  /**
   * Starts the call; {@code answer} gets its verdict, once, on a virtual thread. Once stopped,
   * nothing is started and {@code answer} is not called.
   *
   * @return cancels the call: interrupts it, and leaves it the rest of its time to end
   */
  <S> Runnable start(
      TransactionProtocol<S> protocol, S state, Call call, Consumer<Verdict> answer) {
    Running<S> run = new Running<>(protocol, state, call, answer);
    out.begin();
    running.add(run);
    // Asked after it was added: stopping interrupts all it finds, and starting asks last.
    if (stopped) {
      run.discard();
    } else {
      run.thread.start();
    }
    return run::cancel;
  }

  /**
   * Makes the call on this thread. It is not interrupted when its time is up.
   *
   * @return the participant's verdict; once stopped, no call is made
   */
  <S> Verdict performHere(TransactionProtocol<S> protocol, S state, Call call) {
    out.begin();
    try {
      if (stopped) {
        return new Verdict.Unknown("the coordinator stopped");
      }
      AtomicReference<@Nullable Throwable> thrown = new AtomicReference<>();
      Verdict verdict = verdictOf(protocol, state, call, () -> {}, thrown::set);
      report(protocol, call, verdict, thrown.get());
      return verdict;
    } finally {
      out.end();
    }
  }

  /**
   * Waits for a slot, runs {@code begins}, and keeps the slot until the participant's code returns.
   */
  private <S> Verdict verdictOf(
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
      return new Verdict.Unknown(thrown.toString());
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

  /** How many calls are out. */
  int out() {
    return out.count();
  }

  /** Waits until no calls are out, or that long. */
  void awaitNone(Duration atMost) {
    out.awaitNone(atMost);
  }

  /** Starts no more calls and interrupts all that are out. */
  void stop() {
    stopped = true;
    running.forEach(Running::interrupt);
  }

  private final class Running<S> {
    private final TransactionProtocol<S> protocol;
    private final Call call;
    private final Consumer<Verdict> answer;

    /**
     * Held while deciding whether the participant or the timeout answers, so that an interrupt
     * never hits code that runs after the call.
     */
    private final ReentrantLock decision = new ReentrantLock();

    private final Thread thread;
    private boolean answered;
    private boolean interrupted;
    private volatile Timers.Timer timeout = NONE;

    private volatile boolean cancelled;
    private volatile @Nullable Throwable thrown;

    Running(TransactionProtocol<S> protocol, S state, Call call, Consumer<Verdict> answer) {
      this.protocol = protocol;
      this.call = call;
      this.answer = answer;
      this.thread =
          Thread.ofVirtual()
              .name("call ", 0)
              .unstarted(
                  () ->
                      finish(
                          verdictOf(
                              protocol, state, call, this::limit, failure -> thrown = failure)));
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
          thread.interrupt();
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
          thread.interrupt();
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

    void finish(Verdict verdict) {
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
        Verdict taken = cutShort && verdict instanceof Verdict.Unknown ? noAnswer() : verdict;
        if (!cancelled) {
          report(protocol, call, taken, thrown);
        }
        answer.accept(taken);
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
