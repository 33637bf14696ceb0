package io.quorate.core.internal.tx.engine;

import io.quorate.core.tx.TxId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The transactions that a runtime has in memory. Thread-safe.
 *
 * <p>A loader reads a history before it adds the transaction. In between, another thread may load,
 * advance and evict the same transaction, and resuming from the stale history would repeat finished
 * calls. A loader therefore takes a {@link Ticket} before it reads, which an eviction invalidates.
 */
public final class LiveTable {
  /** Evidence that a transaction has not been evicted since a load began. */
  public static final class Ticket {}

  private final Map<TxId, LiveTransaction<?>> transactions = new ConcurrentHashMap<>();
  private final Map<TxId, Ticket> loads = new ConcurrentHashMap<>();

  /** Returns a transaction, or {@code null} if it is not in memory. */
  public @Nullable LiveTransaction<?> get(TxId tx) {
    return transactions.get(tx);
  }

  /** Returns whether a transaction is in memory. */
  public boolean contains(TxId tx) {
    return transactions.containsKey(tx);
  }

  /** Returns the number of transactions in memory. */
  public int size() {
    return transactions.size();
  }

  /** Adds a transaction, or returns the one that already has its ID. */
  public @Nullable LiveTransaction<?> putIfAbsent(LiveTransaction<?> transaction) {
    return transactions.putIfAbsent(transaction.tx(), transaction);
  }

  /** Returns a ticket, which the caller must pass to {@link #endLoad}. */
  public Ticket beginLoad(TxId tx) {
    return loads.computeIfAbsent(tx, id -> new Ticket());
  }

  /**
   * Adds a loaded transaction unless its ID is present or its history may be stale.
   *
   * @return the transaction that is now in memory, or {@code null} if the load must be repeated
   */
  public @Nullable LiveTransaction<?> admit(LiveTransaction<?> loaded, Ticket ticket) {
    return transactions.computeIfAbsent(
        loaded.tx(), tx -> ticket.equals(loads.get(tx)) ? loaded : null);
  }

  /** Gives back the ticket of a load that has succeeded or failed. */
  public void endLoad(TxId tx, Ticket ticket) {
    loads.remove(tx, ticket);
  }

  void remove(LiveTransaction<?> transaction) {
    loads.remove(
        // Invalidate the ticket before removing the transaction. In the opposite order, a loader
        // could add a stale history between the two steps.
        transaction.tx());
    transactions.remove(transaction.tx(), transaction);
  }

  void forEach(Consumer<LiveTransaction<?>> action) {
    transactions.values().forEach(action);
  }
}
