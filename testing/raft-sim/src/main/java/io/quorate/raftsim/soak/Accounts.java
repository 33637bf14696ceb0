package io.quorate.raftsim.soak;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Checks the clients' answers for lost and repeated writes, independently of the check of the
 * history. Every write increments the version of its key, so each version belongs to one write.
 * Each of these is a finding: two acknowledged writes with the same version, a version with two
 * values, a refused value that is read, and a final version that the acknowledged and unknown
 * writes do not explain.
 *
 * <p>Thread-safe.
 */
final class Accounts {
  private static final class Key {
    final Map<Long, Long> values = new HashMap<>();
    final Set<Long> acknowledged = new HashSet<>();
    final Set<Long> refused = new HashSet<>();
    long unknown;
    long highest;
  }

  private final ReentrantLock lock = new ReentrantLock();
  private final Map<Integer, Key> keys = new HashMap<>();
  private final Findings findings;

  Accounts(Findings findings) {
    this.findings = findings;
  }

  private void on(int key, java.util.function.Consumer<Key> act) {
    lock.lock();
    try {
      act.accept(keys.computeIfAbsent(key, number -> new Key()));
    } finally {
      lock.unlock();
    }
  }

  /** A write of {@code value} was acknowledged. */
  void wrote(int key, long version, long value) {
    on(
        key,
        books -> {
          if (!books.acknowledged.add(version)) {
            findings.add("k%d: two acknowledged writes made version %d".formatted(key, version));
          }
          see(key, books, version, value);
        });
  }

  /** A write of {@code value} was refused: it must never be read. */
  void refused(int key, long value) {
    on(key, books -> books.refused.add(value));
  }

  /** The outcome of a write is unknown. */
  void unknown(int key) {
    on(key, books -> books.unknown++);
  }

  /** A client has read this version and value. */
  void saw(int key, long version, long value) {
    on(key, books -> see(key, books, version, value));
  }

  private void see(int key, Key books, long version, long value) {
    Long other = books.values.putIfAbsent(version, value);
    if (other != null && other != value) {
      findings.add("k%d: version %d is %d and %d".formatted(key, version, other, value));
    }
    books.highest = Math.max(books.highest, version);
  }

  /** Checks the final version of a key; 0 for one that was never written. */
  void settle(int key, long version) {
    on(
        key,
        books -> {
          if (books.highest > version) {
            findings.add(
                "k%d: version %d was acknowledged or shown, and %d is the last"
                    .formatted(key, books.highest, version));
          }
          long unexplained = version - books.acknowledged.size();
          if (unexplained > books.unknown) {
            findings.add(
                "k%d: %d writes applied; %d acknowledged and %d unknown do not explain them"
                    .formatted(key, version, books.acknowledged.size(), books.unknown));
          }
          books.values.forEach(
              (seen, value) -> {
                if (books.refused.contains(value)) {
                  findings.add("k%d: value %d was refused, and applied".formatted(key, value));
                }
              });
        });
  }

  /** How many writes were acknowledged. */
  long acknowledged() {
    lock.lock();
    try {
      return keys.values().stream().mapToLong(books -> books.acknowledged.size()).sum();
    } finally {
      lock.unlock();
    }
  }
}
