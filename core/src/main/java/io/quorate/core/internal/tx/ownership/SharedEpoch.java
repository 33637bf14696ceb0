package io.quorate.core.internal.tx.ownership;

import io.quorate.core.internal.tx.engine.Engine;
import io.quorate.core.internal.tx.protocol.Protocols;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.EpochHeldException;
import io.quorate.core.tx.log.FencedException;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.core.tx.runtime.RuntimeConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An epoch (the fencing token of a log) that the coordinators of one JVM share. It has one engine
 * for each kind of coordinator, or protocol family: saga, TCC or two-phase commit. The last engine
 * to leave releases the log. Thread-safe.
 */
public final class SharedEpoch {
  private final TransactionLog storage;
  private final String owner;
  private final Object joining = new Object();
  private final List<Engine> members = new CopyOnWriteArrayList<>();

  /** The families that have written under the epoch. */
  private final Set<String> families = new HashSet<>();

  private volatile Epoch epoch = Epoch.NONE;
  private volatile Duration lease = Duration.ZERO;
  private volatile boolean isSuperseded;

  /** Thrown when this JVM already has a coordinator of the same protocol family on the log. */
  public static final class InUseException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    InUseException(String message) {
      super(message);
    }
  }

  SharedEpoch(TransactionLog storage, String owner) {
    this.storage = storage;
    this.owner = owner;
  }

  /**
   * Adds an engine to the epoch that this JVM holds on the log, or tries once to acquire the log.
   *
   * @throws InUseException if that would fence a running coordinator of the same family, and the
   *     configuration has no explicit owner name
   */
  static Tenure join(Tenure.Setup setup, Function<SharedEpoch, Tenure> make)
      throws EpochHeldException {
    TransactionLog log = setup.log();
    RuntimeConfig config = setup.config();
    while (true) {
      SharedEpoch shared = EpochRegistry.retain(log.unwrapped(), config);
      Tenure tenure = null;
      try {
        synchronized (shared.joining) {
          if (shared.prepareEpoch(log, setup.protocols().families(), config)) {
            tenure = make.apply(shared);
            return tenure;
          }
          shared.isSuperseded = true;
        }
      } finally {
        if (tenure == null) {
          shared.release(setup);
        }
      }
    }
  }

  /** Wraps an epoch that the caller has acquired, and that no other coordinator can join. */
  static SharedEpoch standalone(Tenure.Setup setup, Epoch epoch) {
    SharedEpoch shared = new SharedEpoch(setup.log(), epoch.owner());
    shared.epoch = epoch;
    shared.lease = setup.config().lease();
    return shared;
  }

  /** Registers the engine of the tenure that is being created. */
  void add(Engine engine) {
    families.addAll(engine.protocols().families());
    members.add(engine);
  }

  /** Returns these protocols and those of the other running engines. */
  Collection<TransactionProtocol<?>> protocolsWith(Protocols own) {
    List<TransactionProtocol<?>> all = new ArrayList<>(own.all());
    for (Engine member : members) {
      if (!member.protocols().equals(own) && !member.lifecycle().isStopped()) {
        all.addAll(member.protocols().all());
      }
    }
    return all;
  }

  /**
   * Returns whether the holder is a coordinator of this JVM with a default owner name, in which
   * case waiting for its lease to expire is pointless.
   */
  public static boolean isHeldHere(EpochHeldException held, RuntimeConfig config) {
    return EpochRegistry.hasDefaultOwner(config)
        && held.holder().startsWith(config.owner())
        && EpochRegistry.open().anyMatch(each -> each.epoch.owner().equals(held.holder()));
  }

  /**
   * Returns whether this log object is held exclusively by coordinators of this JVM, none of which
   * runs one of the given families.
   */
  public static boolean isHeldByOtherKinds(TransactionLog log, Set<String> families) {
    return EpochRegistry.open()
        .filter(each -> each.isOn(log.unwrapped()) && !each.members.isEmpty())
        .anyMatch(each -> families.stream().allMatch(family -> each.of(family).isEmpty()));
  }

  /** Acquires or renews the epoch for a joining engine. Returns false if a new epoch is needed. */
  private boolean prepareEpoch(TransactionLog log, Set<String> wanted, RuntimeConfig config)
      throws EpochHeldException {
    if (isSuperseded) {
      return false;
    }
    if (epoch.equals(Epoch.NONE)) {
      epoch = log.acquire(owner, config.lease());
      lease = config.lease();
      return true;
    }
    try {
      log.renew(epoch);
    } catch (FencedException replaced) {
      return false;
    }
    if (wanted.stream().allMatch(family -> of(family).isEmpty())) {
      return members.stream().anyMatch(member -> !member.lifecycle().isStopped());
    }
    if (EpochRegistry.hasDefaultOwner(config)) {
      throw new InUseException(
          "log: has an open coordinator for %s, and allows only one of each kind; register all definitions with that coordinator, close it first, or use another log"
              .formatted(wanted));
    }
    // An explicit owner name requests a takeover, so a new epoch must fence the running
    // coordinator.
    return false;
  }

  @SuppressWarnings("ReferenceEquality") // Logs are compared by identity.
  boolean isOn(TransactionLog unwrapped) {
    return storage == unwrapped;
  }

  boolean isSuperseded() {
    return isSuperseded;
  }

  String owner() {
    return owner;
  }

  Epoch epoch() {
    return epoch;
  }

  /** The length of the lease, which the first member has chosen. */
  Duration lease() {
    return lease;
  }

  /** Returns whether an earlier engine has run one of these families under this epoch. */
  boolean hasHadEngineFor(Set<String> wanted) {
    return !Collections.disjoint(families, wanted);
  }

  List<Engine> members() {
    return members;
  }

  /** Returns the engine of a family, unless it has stopped. */
  Optional<Engine> of(String family) {
    return members.stream()
        .filter(member ->
            member.protocols().families().contains(family) && !member.lifecycle().isStopped())
        .findAny();
  }

  /** Returns why one of the engines skips a transaction, or {@code null} if none does. */
  @Nullable String quarantineReason(TxId tx) {
    return members.stream()
        .map(member -> member.quarantine().why(tx))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  /** Removes an engine, and releases the log after the last. Idempotent. */
  void leave(Engine engine, Tenure.Setup setup) {
    if (members.remove(engine)) {
      release(setup);
    }
  }

  private void release(Tenure.Setup setup) {
    boolean isLast = EpochRegistry.release(this);
    if (isLast && !epoch.equals(Epoch.NONE)) {
      setup.release(epoch);
    }
  }
}
