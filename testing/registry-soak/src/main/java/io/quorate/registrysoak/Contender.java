package io.quorate.registrysoak;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.registry.HeldLock;
import io.quorate.registry.LockLostException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Takes a lock again and again, and writes its token to a key while it believes that it holds it.
 */
final class Contender implements Runnable {
  private static final int WRITES = 50;

  private final Supplier<CompletableFuture<HeldLock>> lock;
  private final String key;
  private final AtomicLong writes = new AtomicLong();
  private final AtomicLong refused = new AtomicLong();

  private Contender(Supplier<CompletableFuture<HeldLock>> lock, String key) {
    this.lock = lock;
    this.key = key;
  }

  static Contender start(Supplier<CompletableFuture<HeldLock>> lock, String key) {
    Contender contender = new Contender(lock, key);
    Thread.ofPlatform().daemon().start(contender);
    return contender;
  }

  @Override
  public void run() {
    while (true) {
      try (HeldLock held = lock.get().join()) {
        // It does not look whether it still holds the lock: the token has to do.
        for (int i = 0; i < WRITES; i++) {
          write(held);
        }
      }
    }
  }

  private void write(HeldLock held) {
    try {
      var unused = held.put(key, Long.toString(held.token()).getBytes(UTF_8)).join();
      writes.incrementAndGet();
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof LockLostException) {
        refused.incrementAndGet();
      }
    }
  }

  long writes() {
    return writes.get();
  }

  /** Writes with a token that was not the newest any more. */
  long refused() {
    return refused.get();
  }
}
