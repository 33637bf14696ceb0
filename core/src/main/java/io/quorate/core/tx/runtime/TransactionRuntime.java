package io.quorate.core.tx.runtime;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.DetachedThreads;
import io.quorate.core.time.Ticker;
import io.quorate.core.time.Timers;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.FencedException;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.machine.Input;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.core.tx.machine.Standing;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.core.tx.machine.TxEvent;
import io.quorate.core.tx.machine.UnreadableHistoryException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs transactions of any number of protocols on one log.
 *
 * <p><b>Threads.</b> All methods may be called by many threads. Each transaction is driven by one
 * virtual thread at a time; each call to a participant has its own. A call has the inheritable
 * thread-locals of the caller that began its transaction, or none; never those of another caller.
 *
 * <p><b>Durability.</b> An effect of a transition, a call or an answer, happens after its records
 * are durable as they ask to be. What a caller is told agrees with what the log holds.
 *
 * <p><b>Loss of the log.</b> Fenced by another coordinator, the runtime stops: waiting callers get
 * {@link Outcome.Pending}, and new work is refused. While the log's storage does not answer,
 * affected transactions are dropped from memory and retried. {@link #state} says which it is; a
 * listener ({@link RuntimeConfig#watchedBy}) gets every change.
 *
 * <p><b>Opening again.</b> A stopped runtime cannot be started again, nor does a log recover by
 * itself from a failed disk (the state stays {@code LOG_AWAY}). On a thread of your own: close the
 * runtime, close the log, open the log, open a runtime on it; nothing is lost, the new one
 * continues unfinished transactions. Where another process has taken over, only do so if this one
 * is to be a standby: with a long {@link RuntimeConfig#acquireWait} opening waits until the other
 * releases the log.
 */
public final class TransactionRuntime implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(TransactionRuntime.class);

  private final TransactionLog log;
  private final Epoch epoch;
  private final SharedEpoch shared;
  private final boolean isEpochReused;
  private final RuntimeConfig config;
  private final Protocols protocols;
  private final Timers timers;
  private final LogWriter writer;
  private final CallRunner calls;
  private final RecoveryLoop recovery;
  private final LeaseKeeper lease;
  private final Operator operator;
  private final Views views;
  private final Observers observers;
  private final Health health;
  private final RequestDispatcher askers = new RequestDispatcher(this);
  private final Map<TxId, LiveTransaction<?>> live = new ConcurrentHashMap<>();
  private final ThreadFactory detached = DetachedThreads.of(Thread.ofVirtual());
  private final OutcomeWaiters callers = new OutcomeWaiters(detached);
  private final InFlightCounter driving = new InFlightCounter();
  private final AtomicReference<@Nullable CoordinatorStoppedException> stopped =
      new AtomicReference<>();
  private volatile boolean closing;

  private TransactionRuntime(
      TransactionLog log,
      SharedEpoch shared,
      RuntimeConfig config,
      Protocols protocols,
      Timers timers) {
    this.log = log;
    this.shared = shared;
    this.epoch = shared.epoch();
    this.isEpochReused = shared.hasServed(protocols.families());
    this.config = config;
    this.protocols = protocols;
    this.timers = timers;
    this.views = new Views(log, epoch, () -> protocols.with(shared));
    this.writer = new LogWriter(log, epoch, LogWriter.READ_BACK);
    this.observers = new Observers(config.observers());
    this.health = new Health(epoch, config.listeners());
    this.calls = new CallRunner(timers, config.callGrace(), observers);
    this.recovery = new RecoveryLoop(this);
    this.lease = new LeaseKeeper(this);
    this.operator = new Operator(this);
  }

  /**
   * Acquires the log, continues unfinished transactions and accepts new ones. The caller closes the
   * log, after the runtime. Runtimes of different families on one log share its epoch.
   *
   * @throws io.quorate.core.tx.log.EpochHeldException when another owner holds the log for longer
   *     than {@link RuntimeConfig#acquireWait}
   * @throws IllegalArgumentException when two protocols have the same id
   * @throws IllegalStateException when this log has an open runtime of the same family
   */
  public static TransactionRuntime open(
      TransactionLog log, List<? extends TransactionProtocol<?>> protocols, RuntimeConfig config)
      throws io.quorate.core.tx.log.EpochHeldException {
    return open(log, protocols, config, epoch -> Timers.system("quorate-timers-" + epoch.number()));
  }

  /** As {@link #open(TransactionLog, List, RuntimeConfig)}, with timers that a test can move. */
  static TransactionRuntime open(
      TransactionLog log,
      List<? extends TransactionProtocol<?>> protocols,
      RuntimeConfig config,
      Function<Epoch, Timers> timers)
      throws io.quorate.core.tx.log.EpochHeldException {
    requireNonNull(log, "log");
    Protocols all = new Protocols(protocols);
    Function<SharedEpoch, TransactionRuntime> make =
        shared -> new TransactionRuntime(log, shared, config, all, timers.apply(shared.epoch()));
    TransactionRuntime runtime =
        LeaseKeeper.acquire(() -> SharedEpoch.join(log, all.families(), config, make), config);
    LOGGER.info("coordinator opened epoch={} protocols={}", runtime.epoch, all);
    runtime.lease.start();
    runtime.recovery.start();
    return runtime;
  }

  /**
   * Begins a transaction, or joins the one that has its id: an id stands for one transaction for as
   * long as the log remembers it.
   *
   * @return the outcome, once it is known; cancel the future to stop waiting. Fails with {@link
   *     ReusedIdException} when the id stands for another definition or input, {@link
   *     io.quorate.core.tx.log.LogFullException} or {@link
   *     io.quorate.core.tx.log.LogUnavailableException} when the transaction was not begun
   * @throws OverloadedException when too many are under way
   * @throws CoordinatorStoppedException when this coordinator has stopped
   */
  public CompletableFuture<Outcome<byte[]>> start(ProtocolId id, TxId tx, byte[] input) {
    return start(id, tx, input, () -> {});
  }

  /**
   * The same for a caller that has to know whether this call began the transaction.
   *
   * @param begun runs if this very call has begun the transaction, before any caller is answered;
   *     not where the id existed already. Must be quick and not throw
   */
  public CompletableFuture<Outcome<byte[]>> start(
      ProtocolId id, TxId tx, byte[] input, Runnable begun) {
    return start(id, tx, Start.of(input, observers.here(), begun));
  }

  /**
   * The same on this thread: the calling thread makes the participants' calls one after the other,
   * as long as each answers Ok; after any other answer the transaction continues on threads of its
   * own. For participants that are quick and always return: these calls are not interrupted.
   *
   * @return already completed where all calls succeeded
   */
  public CompletableFuture<Outcome<byte[]>> startHere(ProtocolId id, TxId tx, byte[] input) {
    return start(id, tx, Start.here(input, null));
  }

  /**
   * The same of a transaction that began at {@code at}, by a record of {@link
   * TransactionProtocol#enlist} that is in the log by now.
   */
  public CompletableFuture<Outcome<byte[]>> goOnHere(
      ProtocolId id, TxId tx, byte[] input, Instant at) {
    return start(id, tx, Start.here(input, at));
  }

  private CompletableFuture<Outcome<byte[]>> start(ProtocolId id, TxId tx, Start start) {
    TransactionProtocol<?> protocol = protocols.require(id);
    requireRunning();
    if (live.size() >= config.liveMax() && !live.containsKey(tx)) {
      throw new OverloadedException(tx, config.liveMax());
    }
    begin(protocol, tx, start, Thread.ofVirtual()::unstarted);
    return start.caller();
  }

  /** Repeats a start, on a thread that may belong to another caller. */
  void beginAgain(TransactionProtocol<?> protocol, TxId tx, Start start) {
    begin(protocol, tx, start.again(), detached);
  }

  private <S> void begin(
      TransactionProtocol<S> protocol, TxId tx, Start start, ThreadFactory threads) {
    CoordinatorStoppedException why = stopped.get();
    if (why != null) {
      callers.refuse(tx, start.caller(), why);
      return;
    }
    LiveTransaction<S> mine = LiveTransaction.beginning(this, protocol, tx, start);
    LiveTransaction<?> other = live.putIfAbsent(tx, mine);
    if (other != null) {
      other.joinedBy(protocol, start);
    } else if (start.isHere()) {
      mine.goHere();
    } else {
      mine.go(threads);
    }
  }

  /** Looks at once for transactions that other processes added, by a joined start for example. */
  public void nudge() {
    recovery.nudge();
  }

  /**
   * What is durably known of a transaction.
   *
   * @return empty where neither the log nor this runtime knows the id (any more)
   */
  public Optional<Outcome<byte[]>> outcome(TxId tx) {
    return views
        .outcome(tx, live.containsKey(tx), id -> !shared.of(id.family()).orElse(this).equals(this))
        .map(durable -> Views.withCallsInFlight(durable, standing(tx)));
  }

  private Optional<Standing> standing(TxId tx) {
    return Optional.ofNullable(live(tx)).flatMap(LiveTransaction::standing);
  }

  /** What to tell a caller that stops waiting, from memory: never waits for the log. */
  public Outcome<byte[]> pending(TxId tx) {
    return standing(tx)
        .<Outcome<byte[]>>map(Views::pending)
        .orElseGet(() -> new Outcome.Pending<>(tx, Outcome.Direction.UNDECIDED, List.of()));
  }

  /** Captures the observers' context of this thread, for a start on another one. */
  public CallScope.Surroundings here() {
    return observers.here();
  }

  /** Whether an earlier runtime of the same family has written under this {@link #epoch}. */
  public boolean isEpochReused() {
    return isEpochReused;
  }

  /**
   * Asks for a transaction to be undone.
   *
   * @return its state after the request: undoing, or past the point where that is possible
   * @throws IllegalArgumentException when the log does not know the id
   */
  public CompletableFuture<Standing> cancel(TxId tx, String reason) {
    requireNonNull(reason, "reason");
    return feed(tx, now -> new Input.Cancel(reason, now));
  }

  /**
   * Makes a request to a transaction, in its protocol's own bytes.
   *
   * @return its state after the request. Fails with {@link
   *     io.quorate.core.tx.machine.RequestRefusedException} when it does not fit, and with {@link
   *     IllegalArgumentException} when the log does not know the id
   */
  public CompletableFuture<Standing> request(TxId tx, byte[] body) {
    requireNonNull(body, "body");
    return feed(tx, now -> new Input.Request(body, now));
  }

  /** The operator API of this runtime. */
  public Operator operator() {
    return operator;
  }

  CompletableFuture<Standing> feed(TxId tx, Function<Instant, Input> input) {
    return askers.ask(tx, input);
  }

  /** Keeps it in memory, or returns the one that is there under its id. */
  @Nullable LiveTransaction<?> admit(LiveTransaction<?> mine) {
    return live.putIfAbsent(mine.tx(), mine);
  }

  SharedEpoch shared() {
    return shared;
  }

  Protocols protocols() {
    return protocols;
  }

  void waits(TxId tx, CompletableFuture<Outcome<byte[]>> caller) {
    callers.add(tx, caller);
    if (isStopped()) {
      callers.tellUnknown(tx);
    }
  }

  void waitsNoMore(TxId tx, CompletableFuture<Outcome<byte[]>> caller) {
    callers.remove(tx, caller);
  }

  void refuse(TxId tx, CompletableFuture<Outcome<byte[]>> caller, Exception why) {
    callers.refuse(tx, caller, why);
  }

  void tell(
      TxId tx, Outcome<byte[]> outcome, @Nullable CompletableFuture<Outcome<byte[]>> starter) {
    callers.tell(tx, outcome, starter);
  }

  /** Creates virtual threads that inherit no caller's thread-locals. */
  ThreadFactory detached() {
    return detached;
  }

  void drop(LiveTransaction<?> gone) {
    live.remove(gone.tx(), gone);
    recovery.roomFreed();
  }

  /** The log does not answer: callers get {@link Outcome.Pending}; it is read again later. */
  void logAway(TxId tx, RuntimeException away) {
    LOGGER.warn("log unavailable tx={} cause={}", tx, away.toString());
    callers.tellUnknown(tx);
    recovery.revisit(tx);
  }

  /** A failure that an immediate retry does not solve. */
  void broken(TxId tx, Throwable why) {
    if (isStopped()) {
      // The log may have been closed meanwhile: the next runtime continues this transaction.
      callers.tellUnknown(tx);
      return;
    }
    boolean expected = why instanceof UnreadableHistoryException;
    String reason = expected ? String.valueOf(why.getMessage()) : why.toString();
    if (recovery.setAside(tx, reason)) {
      LOGGER.error("transaction skipped tx={} cause={}", tx, reason, expected ? null : why);
    }
    tell(
        tx,
        why instanceof UnreadableHistoryException unreadable
            ? unreadable.toOutcome(tx)
            : new Outcome.Parked<>(tx, "", reason, 0),
        null);
  }

  void fenced(FencedException by) {
    stop(new CoordinatorStoppedException("another coordinator has taken over: " + by, by));
  }

  private void stop(CoordinatorStoppedException why) {
    if (stopped.compareAndSet(null, why)) {
      health.stopped(String.valueOf(why.getMessage()), closing);
      lease.stop();
      recovery.stop();
      calls.stop();
      for (TxId tx : callers.awaited()) {
        callers.tellUnknown(tx);
      }
    }
  }

  void requireRunning() {
    CoordinatorStoppedException why = stopped.get();
    if (why == null && closing) {
      throw new CoordinatorStoppedException("the coordinator is closing", null);
    }
    if (why != null) {
      throw new CoordinatorStoppedException(String.valueOf(why.getMessage()), why);
    }
  }

  boolean isStopped() {
    return stopped.get() != null;
  }

  @Nullable LiveTransaction<?> live(TxId tx) {
    return live.get(tx);
  }

  /** The present state; a listener ({@link RuntimeConfig#watchedBy}) gets every change. */
  public CoordinatorState state() {
    return closing && !isStopped()
        ? new CoordinatorState(CoordinatorState.Status.STOPPED, "the coordinator is closing")
        : health.state();
  }

  /** Whether it accepts work. Its log may be unavailable all the same; see {@link #state}. */
  public boolean isRunning() {
    return state().status() != CoordinatorState.Status.STOPPED;
  }

  Health health() {
    return health;
  }

  void emit(TxEvent event) {
    if (event instanceof TxEvent.Ended) {
      recovery.forget(event.tx());
    } else if (event instanceof TxEvent.Parked parked) {
      FailureLog.parked(parked);
    }
    observers.emit(event);
  }

  TransactionLog log() {
    return log;
  }

  /** The epoch under which this runtime writes and calls; participants use it for fencing. */
  public Epoch epoch() {
    return epoch;
  }

  RuntimeConfig config() {
    return config;
  }

  LogWriter writer() {
    return writer;
  }

  CallRunner calls() {
    return calls;
  }

  /** Runs {@code task} later; never, once this coordinator has stopped. */
  Timers.Timer after(Duration delay, Runnable task) {
    try {
      return timers.after(delay, task);
    } catch (IllegalStateException closed) {
      if (isStopped()) {
        return () -> {};
      }
      throw closed;
    }
  }

  InFlightCounter driving() {
    return driving;
  }

  Views views() {
    return views;
  }

  RecoveryLoop recovery() {
    return recovery;
  }

  /** How many transactions are under way in memory. */
  int live() {
    return live.size();
  }

  Instant now() {
    return log.now();
  }

  /**
   * Stops taking work, gives calls that are out {@link RuntimeConfig#closeWait} to answer,
   * interrupts the rest and releases the log. No call begins after half of that time. The next
   * runtime on this log continues what is unfinished. Idempotent; an interrupt is kept for later.
   */
  @Override
  public void close() {
    closing = true;
    if (!isStopped()) {
      recovery.stop();
      Timers.Timer unused = after(config.closeWait().dividedBy(2), calls::drain);
      settle(config.closeWait());
      stop(new CoordinatorStoppedException("the coordinator was closed", null));
    }
    calls.awaitNone(config.callGrace());
    driving.awaitNone(config.callGrace());
    recovery.awaitStopped(config.callGrace());
    timers.close();
    shared.leave(this);
  }

  /**
   * Waits until no call is out and no answer is left to be taken in, or that long: an answer may be
   * handed to a thread that drives its transaction already, and may lead to the next call.
   */
  private void settle(Duration atMost) {
    Ticker ticker = Ticker.system();
    long deadline = ticker.nanos() + atMost.toNanos();
    Duration left = atMost;
    do {
      calls.awaitNone(left);
      driving.awaitNone(left);
      left = Duration.ofNanos(Math.max(0, deadline - ticker.nanos()));
    } while (calls.out() > 0 && !left.isZero());
  }
}
