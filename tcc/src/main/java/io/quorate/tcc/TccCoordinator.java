package io.quorate.tcc;

import static java.util.Objects.requireNonNull;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.commitment.Ask;
import io.quorate.core.tx.commitment.Commitment;
import io.quorate.core.tx.commitment.Opening;
import io.quorate.core.tx.commitment.Registration;
import io.quorate.core.tx.log.EpochHeldException;
import io.quorate.core.tx.log.LogFullException;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.core.tx.machine.Standing;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.core.tx.remote.Inquiry;
import io.quorate.core.tx.runtime.CoordinatorState;
import io.quorate.core.tx.runtime.CoordinatorStoppedException;
import io.quorate.core.tx.runtime.Operator;
import io.quorate.core.tx.runtime.OutcomeFutures;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.core.tx.runtime.TransactionRuntime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs try-confirm-cancel transactions on a durable log.
 *
 * <p>Opening continues the transactions that an earlier coordinator left unfinished: confirms those
 * that were decided, and cancels the rest. Closing leaves unfinished ones to the next. All methods
 * may be called by many threads; the blocking ones suit virtual threads.
 *
 * <p>An id stands for one transaction: running it again, in this process or any other, waits for
 * the outcome of the first run and reserves nothing twice.
 */
public final class TccCoordinator implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(TccCoordinator.class);
  private static final ProtocolId PROTOCOL = new ProtocolId("tcc", "transaction", 1);

  private final TransactionRuntime runtime;
  private final ParticipantTable registry;
  private final TccConfig config;
  private final PendingReservations awaited;
  private final @Nullable HeldSweeper sweeper;

  private TccCoordinator(
      TransactionRuntime runtime,
      ParticipantTable registry,
      TccConfig config,
      PendingReservations awaited) {
    this.runtime = runtime;
    this.registry = registry;
    this.config = config;
    this.awaited = awaited;
    this.sweeper =
        config.lease() == null
            ? null
            : HeldSweeper.ofOwn(this::ask, config.lease(), registry.all());
  }

  /**
   * Opens a coordinator with {@link TccConfig#defaults()}.
   *
   * @param participants all participants with which unfinished transactions in the log may have
   *     reservations
   * @throws EpochHeldException when another coordinator holds the log and does not release it in
   *     time
   */
  public static TccCoordinator open(TransactionLog log, Participant<?, ?>... participants)
      throws EpochHeldException {
    return open(log, TccConfig.defaults(), participants);
  }

  /** As {@link #open(TransactionLog, Participant[])}, configured. */
  public static TccCoordinator open(
      TransactionLog log, TccConfig config, Participant<?, ?>... participants)
      throws EpochHeldException {
    ParticipantTable registry = new ParticipantTable(participants);
    PendingReservations awaited = new PendingReservations();
    RuntimeConfig observed = config.runtime().observedBy(awaited);
    TransactionRuntime runtime =
        TransactionRuntime.open(log, List.of(protocol(config, registry)), observed);
    return new TccCoordinator(runtime, registry, config, awaited);
  }

  /**
   * The protocol of the coordinator, for tests that crash it at every possible point: {@code
   * CrashPoints.of(protocol(config, bankA, bankB), plan(timeout, debit, credit))}.
   */
  public static TransactionProtocol<?> protocol(
      TccConfig config, Participant<?, ?>... participants) {
    return protocol(config, new ParticipantTable(participants));
  }

  private static TransactionProtocol<?> protocol(TccConfig config, ParticipantTable registry) {
    if (config.lease() != null) {
      for (Participant<?, ?> participant : registry.all()) {
        if (!participant.asks()) {
          throw new IllegalArgumentException(
              ("participant %s: does not ask for outcomes (expected: one that does, see"
                      + " Participant.asking, for a lease of %s)")
                  .formatted(participant.name(), config.lease()));
        }
      }
    }
    Registration registration = config.lease() == null ? Registration.FORCED : Registration.LAZY;
    return Commitment.protocol(PROTOCOL, registration, registry);
  }

  /** The input of {@link #protocol}: a transaction whose reservations are all known. */
  public static byte[] plan(Duration timeout, Reservation<?>... reservations) {
    return opening(ParticipantTable.of(reservations), timeout, reservations);
  }

  private static byte[] opening(
      ParticipantTable registry, Duration timeout, Reservation<?>... reservations) {
    var plans = registry.plans("", reservations);
    if (plans.stream().map(plan -> plan.name()).distinct().count() < plans.size()) {
      throw new IllegalArgumentException(
          "reservations: %s (expected: each name once; see Reservation.as)"
              .formatted(plans.stream().map(plan -> plan.name()).toList()));
    }
    return new Opening(timeout, plans, true).encode();
  }

  /**
   * Runs a transaction whose reservations are all known: makes them at the same time, and confirms
   * all once all are held, or cancels all.
   *
   * <p>Waits for the participants' answers {@link TccConfig#patience} longer than {@code timeout};
   * then, or when the waiting thread is interrupted, it answers {@link Outcome.Pending}, and the
   * transaction continues.
   *
   * @param timeout it is cancelled if it is not decided by then; positive, and shorter than a
   *     {@link TccConfig#lease}
   * @throws io.quorate.core.tx.runtime.ReusedIdException when the id belongs to another transaction
   * @throws IllegalArgumentException for invalid reservations or an invalid timeout; not begun
   * @throws LogFullException when there is no room for new transactions; not begun
   * @throws io.quorate.core.tx.log.LogUnavailableException when the log does not work; not begun
   * @throws io.quorate.core.tx.runtime.OverloadedException when too many are under way; not begun
   * @throws io.quorate.core.tx.runtime.CoordinatorStoppedException when this coordinator is stopped
   */
  public Outcome<TccResults> run(TxId id, Duration timeout, Reservation<?>... reservations)
      throws LogFullException {
    return decoded(await(id, begin(id, timeout, reservations), timeout), TccResults::decode);
  }

  /** As {@link #run}, without waiting; what {@code run} throws completes the future. */
  public CompletableFuture<Outcome<TccResults>> runAsync(
      TxId id, Duration timeout, Reservation<?>... reservations) {
    return OutcomeFutures.mapped(
        begin(id, timeout, reservations), outcome -> decoded(outcome, TccResults::decode));
  }

  private CompletableFuture<Outcome<byte[]>> begin(
      TxId id, Duration timeout, Reservation<?>... reservations) {
    return runtime.start(PROTOCOL, requireNonNull(id, "id"), opening(timeout, reservations));
  }

  private byte[] opening(Duration timeout, Reservation<?>... reservations) {
    return opening(registry, config.requireTimeout(timeout), reservations);
  }

  /**
   * As {@link #run(TxId, Duration, Reservation[])}, with all calls made on this thread, one after
   * the other, as long as each participant answers Ok. For participants that are quick and always
   * return, because these calls are not interrupted. Saves the threads that calls run on otherwise.
   */
  public Outcome<TccResults> runHere(TxId id, Duration timeout, Reservation<?>... reservations)
      throws LogFullException {
    byte[] opening = opening(timeout, reservations);
    return decoded(
        await(id, runtime.startHere(PROTOCOL, requireNonNull(id, "id"), opening), timeout),
        TccResults::decode);
  }

  /**
   * Runs a transaction whose reservations depend on each other. {@code work} runs on this thread,
   * and only in the call that begins the transaction; another one with the same id waits for the
   * outcome.
   *
   * <p>There is one decision, made by the first of these events: if {@code work} returns, all is
   * confirmed; if it throws, a caller cancels, the timeout passes or this process dies, all is
   * cancelled. An exception from {@code work} becomes the reason of {@link Outcome.Undone}, and is
   * logged unless it is a {@link Refusal}; an {@link Error} is thrown on.
   *
   * @param returned how the value that {@code work} returns is kept; at most 1 MiB encoded
   * @throws RuntimeException as {@link #run(TxId, Duration, Reservation[])}
   */
  public <T> Outcome<T> run(TxId id, Duration timeout, Codec<T> returned, TccWork<T> work)
      throws LogFullException {
    requireNonNull(id, "id");
    requireNonNull(returned, "returned");
    requireNonNull(work, "work");
    byte[] opening = new Opening(config.requireTimeout(timeout), List.of(), false).encode();
    CompletableFuture<Boolean> mine = new CompletableFuture<>();
    CompletableFuture<Outcome<byte[]>> answer =
        runtime.start(PROTOCOL, id, opening, () -> mine.complete(true));
    CompletableFuture<Outcome<byte[]>> told =
        answer.whenComplete((outcome, refused) -> mine.complete(false));
    if (isBegunHere(id, mine, timeout)) {
      awaited.begin(id);
      CompletableFuture<?> unused =
          told.whenComplete(
              (outcome, lost) ->
                  awaited.end(id, "transaction " + id + ": its outcome is not known here"));
      decide(id, returned, work);
    }
    // Until it is known who has begun it, the wait must go on: that caller has to give it up.
    return decoded(
        await(id, mine.isDone() ? answer : told, timeout),
        done -> TccResults.decode(done).value(returned));
  }

  /**
   * Whether this very call has begun the transaction. If it cannot wait for that, the code does not
   * run.
   */
  private boolean isBegunHere(TxId id, CompletableFuture<Boolean> mine, Duration timeout) {
    try {
      return mine.get(timeout.plus(config.patience()).toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } catch (TimeoutException notYet) {
      LOGGER.warn(
          "transaction not begun in time, its log or another run does not answer tx={}", id);
    } catch (ExecutionException impossible) {
      throw new CompletionException(impossible.getCause());
    }
    CompletableFuture<Void> unused =
        mine.thenAcceptAsync(
            begun -> {
              if (begun) {
                giveUp(id, "its caller stopped waiting before anything was reserved");
              }
            },
            task -> Thread.startVirtualThread(task));
    return false;
  }

  private <T> void decide(TxId id, Codec<T> returned, TccWork<T> work) {
    byte[] value;
    try {
      value =
          returned.encode(
              work.run(new TccScope(new Interaction(runtime, registry, awaited, id), "")));
      if (value.length > ParticipantTable.VALUE_BYTES_MAX) {
        throw new IllegalArgumentException(
            "value: %d bytes (expected: <= %d)"
                .formatted(value.length, ParticipantTable.VALUE_BYTES_MAX));
      }
    } catch (Refusal refusal) {
      giveUp(id, refusal.reason());
      return;
    } catch (Exception failed) {
      LOGGER.warn("transaction cancelled: its code failed tx={}", id, failed);
      if (failed instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      giveUp(id, failed.toString());
      return;
    } catch (Error broken) {
      giveUp(id, broken.toString());
      throw broken;
    }
    ignoring(() -> runtime.request(id, new Ask.Close(TccResults.returned(value)).encode()));
  }

  private void giveUp(TxId id, String why) {
    ignoring(() -> runtime.cancel(id, why));
  }

  /** A request that comes too late is answered by the outcome. */
  private static void ignoring(Supplier<CompletableFuture<Standing>> request) {
    try {
      CompletableFuture<Standing> unused = request.get();
    } catch (CoordinatorStoppedException stopped) {
      LOGGER.debug("coordinator stopped meanwhile", stopped);
    }
  }

  private Outcome<byte[]> await(
      TxId id, CompletableFuture<Outcome<byte[]>> answer, Duration timeout)
      throws LogFullException {
    try {
      if (Thread.currentThread().isInterrupted()) {
        return waiting(id);
      }
      return answer.get(timeout.plus(config.patience()).toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException notYet) {
      return known(id);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return waiting(id);
    } catch (ExecutionException failed) {
      switch (failed.getCause()) {
        case LogFullException full -> throw full;
        case RuntimeException cause -> throw cause;
        case null, default -> throw new CompletionException(failed.getCause());
      }
    } finally {
      OutcomeFutures.abandon(answer);
    }
  }

  /**
   * The interim outcome of a transaction that takes long: its direction, and the branches it waits
   * for.
   */
  private Outcome<byte[]> known(TxId id) {
    Outcome<byte[]> unknown = waiting(id);
    try {
      return runtime.outcome(id).orElse(unknown);
    } catch (LogUnavailableException | IllegalStateException away) {
      return unknown;
    }
  }

  /** The calls in flight, from memory. The direction is left open: it may not be durable yet. */
  private Outcome<byte[]> waiting(TxId id) {
    List<String> calls =
        runtime.pending(id) instanceof Outcome.Pending<byte[]> pending
            ? pending.waitingFor()
            : List.of();
    return new Outcome.Pending<>(id, Outcome.Direction.UNDECIDED, calls);
  }

  private static <T> Outcome<T> decoded(Outcome<byte[]> outcome, Function<byte[], T> decode) {
    return switch (outcome) {
      case Outcome.Done<byte[]>(TxId id, byte[] value) ->
          new Outcome.Done<>(id, decode.apply(value));
      case Outcome.Undone<byte[]>(TxId id, String why) -> new Outcome.Undone<>(id, why);
      case Outcome.Pending<byte[]> p ->
          new Outcome.Pending<>(p.id(), p.direction(), p.waitingFor());
      case Outcome.Parked<byte[]> p ->
          new Outcome.Parked<>(p.id(), p.branch(), p.why(), p.attempts());
      case Outcome.Hazard<byte[]>(TxId id, List<String> facts) -> new Outcome.Hazard<>(id, facts);
    };
  }

  /**
   * What is durably known of a transaction; empty where the log does not know the id (any more).
   */
  public Optional<Outcome<TccResults>> outcome(TxId id) {
    return runtime.outcome(id).map(outcome -> decoded(outcome, TccResults::decode));
  }

  /** Answers participants in this process, as {@code TxHttp.inquiry} does those in others. */
  public Inquiry.Finding ask(TxId id) {
    return Inquiry.Finding.of(runtime.outcome(id), epoch().number());
  }

  /** The epoch under which this coordinator writes and calls; participants use it for fencing. */
  public Epoch epoch() {
    return runtime.epoch();
  }

  /**
   * Asks for a transaction to be cancelled. Before it is decided it is; after that the request
   * changes nothing. Either way the outcome has the result.
   *
   * @return the transaction's state once the request is processed; fails with {@link
   *     IllegalArgumentException} when the log does not know the id
   */
  public CompletableFuture<Standing> cancel(TxId id, String reason) {
    return runtime.cancel(id, reason);
  }

  /** The operator API of this coordinator. */
  public Operator operator() {
    return runtime.operator();
  }

  /** The present state, and why; a listener ({@link RuntimeConfig#watchedBy}) gets every change. */
  public CoordinatorState state() {
    return runtime.state();
  }

  /**
   * Whether it accepts transactions: neither closed nor replaced by another coordinator. A stopped
   * coordinator cannot be started again: close it and its log, and open both again; see {@link
   * TransactionRuntime}.
   */
  public boolean isRunning() {
    return runtime.isRunning();
  }

  /** Stops; see {@link TransactionRuntime#close()}. The log stays open. */
  @Override
  public void close() {
    if (sweeper != null) {
      sweeper.close();
    }
    runtime.close();
  }
}
