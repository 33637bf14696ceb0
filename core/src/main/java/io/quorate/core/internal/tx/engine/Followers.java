package io.quorate.core.internal.tx.engine;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The callers that follow a transaction's records, and not only its outcome. Each receives what
 * this process appends or reads, on that thread, so it must not block. Thread-safe.
 */
public final class Followers {
  private final Map<TxId, Set<Consumer<List<LogRecord>>>> following = new ConcurrentHashMap<>();

  /** Adds a follower, and returns the action that removes it. */
  public Runnable add(TxId tx, Consumer<List<LogRecord>> follower) {
    following.compute(
        tx,
        (_, known) -> {
          Set<Consumer<List<LogRecord>>> all =
              known == null ? ConcurrentHashMap.newKeySet() : known;
          all.add(follower);
          return all;
        });
    return () ->
        following.computeIfPresent(
            tx,
            (_, all) -> {
              all.remove(follower);
              return all.isEmpty() ? null : all;
            });
  }

  /** Returns whether a transaction has a follower. */
  public boolean has(TxId tx) {
    return following.containsKey(tx);
  }

  /** Passes on consecutive records, which a follower may already know. */
  public void onRecords(TxId tx, List<LogRecord> records) {
    for (var follower : following.getOrDefault(tx, Set.of())) {
      follower.accept(records);
    }
  }
}
