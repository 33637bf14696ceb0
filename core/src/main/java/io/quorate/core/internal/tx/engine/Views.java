package io.quorate.core.internal.tx.engine;

import io.quorate.core.internal.tx.CurrentVersion;
import io.quorate.core.internal.tx.MigratingProtocol;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.core.tx.machine.Recovery;
import io.quorate.core.tx.machine.Standing;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.core.tx.machine.UnreadableHistoryException;
import io.quorate.core.tx.runtime.ReusedIdException;
import io.quorate.core.tx.runtime.TransactionView;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Interprets stored transactions with the registered protocols, without changing them. */
public final class Views {
  private final TransactionLog log;
  private final Epoch epoch;
  private final Supplier<Collection<TransactionProtocol<?>>> protocols;
  private final boolean hasPeers;

  public Views(
      TransactionLog log,
      Epoch epoch,
      Supplier<Collection<TransactionProtocol<?>>> protocols,
      boolean hasPeers) {
    this.hasPeers = hasPeers;
    this.log = log;
    this.epoch = epoch;
    this.protocols = protocols;
  }

  /** Returns the durable state of a transaction, or empty if the ID is unknown. */
  public Optional<TransactionView> of(TxId tx) {
    Optional<TxHead> head = log.head(tx);
    List<LogRecord> history = log.read(tx);
    if (head.isEmpty() || history.isEmpty()) {
      return Optional.empty();
    }
    ProtocolId id = ProtocolId.of(history.getFirst());
    return Optional.of(
        new TransactionView(head.get(), id, history, standing(tx, history), List.of(), null));
  }

  /**
   * Returns the outcome to report to a caller.
   *
   * @param isLive whether the transaction was in memory before this call, in which case its {@code
   *     LAZY} first record may not be readable yet
   * @param isOfAnotherKind whether a protocol belongs to another kind of coordinator on this log
   */
  public Optional<Outcome<byte[]>> outcome(
      TxId tx, boolean isLive, Predicate<ProtocolId> isOfAnotherKind) {
    Optional<Outcome<byte[]>> known =
        of(tx)
            .filter(view -> !isOfAnotherKind.test(view.protocol()))
            .map(view -> view.standing().outcome());
    return known.isEmpty() && isLive ? Optional.of(unknown(tx)) : known;
  }

  /** Returns the outcome of a transaction about which this process has no information. */
  public static Outcome<byte[]> unknown(TxId tx) {
    return new Outcome.Pending<>(tx, Outcome.Direction.UNDECIDED, List.of());
  }

  /** Converts an in-memory status to a {@code Pending} outcome, even if a branch is parked. */
  static Outcome.Pending<byte[]> pending(Standing inMemory) {
    if (inMemory.outcome() instanceof Outcome.Pending<byte[]> pending) {
      return pending;
    }
    List<String> inFlight =
        inMemory.branches().stream()
            .filter(
                branch ->
                    branch.state() == Standing.State.RUNNING
                        || branch.state() == Standing.State.UNDOING)
            .map(Standing.Branch::name)
            .toList();
    return new Outcome.Pending<>(inMemory.outcome().id(), inMemory.direction(), inFlight);
  }

  /**
   * Updates a pending outcome from the log with the calls that are in flight according to memory.
   * The log can lag behind, because {@code LAZY} records are written asynchronously.
   */
  static Outcome<byte[]> withCallsInFlight(Outcome<byte[]> durable, Optional<Standing> inMemory) {
    List<String> calls = inMemory.map(state -> pending(state).waitingFor()).orElse(List.of());
    return durable instanceof Outcome.Pending<byte[]> pending && !calls.isEmpty()
        ? new Outcome.Pending<>(pending.id(), pending.direction(), calls)
        : durable;
  }

  /** Returns the standing after these records, even if they are unreadable. */
  public Standing standing(TxId tx, List<LogRecord> history) {
    try {
      return reader(history).standing(new Recovery(history, epoch, log.now(), true));
    } catch (UnreadableHistoryException unreadable) {
      Outcome<byte[]> outcome =
          hasPeers && history.getLast().kind() == LogRecord.Kind.PARK
              ? new Outcome.Parked<>(tx, "", String.valueOf(unreadable.getMessage()), 0)
              : outcomeOf(tx, unreadable);
      return new Standing(Outcome.Direction.UNDECIDED, List.of(), outcome);
    }
  }

  /** Returns the outcome of an unreadable transaction, which another replica may be running. */
  Outcome<byte[]> outcomeOf(TxId tx, UnreadableHistoryException unreadable) {
    return hasPeers
        ? new Outcome.Pending<>(
            tx, Outcome.Direction.UNDECIDED, List.of(String.valueOf(unreadable.getMessage())))
        : unreadable.toOutcome(tx);
  }

  /**
   * Returns the protocol for these records: their current version, or the newest that reads them.
   *
   * @throws UnreadableHistoryException when none does, or the first record names none
   */
  public TransactionProtocol<?> reader(List<LogRecord> history) throws UnreadableHistoryException {
    ProtocolId id;
    try {
      id = CurrentVersion.of(history);
    } catch (RuntimeException malformed) {
      throw new UnreadableHistoryException("the first record names no protocol: " + malformed);
    }
    Collection<TransactionProtocol<?>> all = protocols.get();
    for (TransactionProtocol<?> each : all) {
      if (each.id().equals(id)) {
        return each;
      }
    }
    boolean hasEnded = history.getLast().kind() == LogRecord.Kind.END;
    return all.stream()
        .filter(protocol -> hasEnded ? protocol.readsEnded(id) : protocol.reads(id))
        .max((a, b) -> Integer.compare(a.id().version(), b.id().version()))
        .orElseThrow(
            () ->
                UnreadableHistoryException.notRegistered(
                    id + " is not registered with this coordinator"));
  }

  /**
   * Describes how a start differs from the stored transaction, or returns {@code null} if they
   * match.
   */
  static @Nullable String difference(
      TransactionProtocol<?> protocol, List<LogRecord> history, byte[] input) {
    LogRecord begin = history.getFirst();
    ProtocolId id = ProtocolId.of(begin);
    if (!id.family().equals(protocol.id().family()) || !id.name().equals(protocol.id().name())) {
      return "another definition, " + id;
    }
    try {
      boolean isSame =
          protocol.isSameInput(protocol.input(begin), input)
              || (protocol instanceof MigratingProtocol migrating
                  && !CurrentVersion.of(history).equals(id)
                  && protocol.isSameInput(migrating.currentInput(history), input));
      return isSame ? null : "another input";
    } catch (UnreadableHistoryException unreadable) {
      return "a start that cannot be read: " + unreadable.getMessage();
    }
  }

  /** Throws {@link ReusedIdException} unless a start repeats the transaction with these records. */
  public static void requireSame(
      TransactionProtocol<?> protocol, TxId tx, List<LogRecord> history, byte[] input) {
    String differs =
        history.isEmpty()
            ? "a start that is not visible here"
            : difference(protocol, history, input);
    if (differs != null) {
      throw new ReusedIdException(tx, differs);
    }
  }
}
