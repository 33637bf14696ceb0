package io.quorate.sagasim;

import static java.util.Objects.requireNonNull;

import io.quorate.core.tx.TxId;
import io.quorate.sagasim.log.SimDatabase;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Deletes ended transactions from the log, as the log's retention does. */
final class Purger {
  /** The log's retention period. As in production, it is longer than any process is delayed. */
  private static final Duration RETENTION = Duration.ofSeconds(15);

  private final EventLoop events;
  private final SimDatabase database;
  private final Map<TxId, Instant> lastUse = new HashMap<>();
  private final Set<TxId> purged = new HashSet<>();

  Purger(EventLoop events, SimDatabase database) {
    this.events = events;
    this.database = database;
  }

  /**
   * Purges a transaction once it has ended. Call it after the last start, which would otherwise run
   * the ID again.
   */
  void allow(TxId tx, BooleanSupplier isAllowed) {
    postpone(tx);
    if (events.random.chance(0.5)) {
      poll(tx, isAllowed);
    }
  }

  /** Restarts the retention, so that a start in progress does not run the ID again. */
  void postpone(TxId tx) {
    lastUse.put(tx, events.world.now());
  }

  void onCommit(TxId tx) {
    postpone(tx);
    if (purged.contains(tx)) {
      events.violate(
          Invariant.STABLE_OUTCOME,
          tx.value(),
          "a record was appended after the transaction had ended and been purged");
    }
  }

  boolean isPurged(TxId tx) {
    return purged.contains(tx);
  }

  private void poll(TxId tx, BooleanSupplier isAllowed) {
    if (requireNonNull(lastUse.get(tx)).plus(RETENTION).isBefore(events.world.now())
        && isAllowed.getAsBoolean()
        && database.purge(tx)) {
      events.note("database", Occurrence.PURGED, tx.value());
      purged.add(tx);
    } else {
      events.after(events.millis(500, 4_000), () -> poll(tx, isAllowed));
    }
  }
}
