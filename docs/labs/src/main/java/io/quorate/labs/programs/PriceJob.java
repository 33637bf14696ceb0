package io.quorate.labs.programs;

import io.quorate.labs.RegistryLab;
import io.quorate.labs.RegistryLab.Write;
import io.quorate.registry.HeldLock;
import java.util.Optional;

/**
 * Workers take turns to update a price in a store, under a distributed lock. It has a mistake for
 * you to find.
 *
 * <p>The store must accept every write of the lock's holder, and must not let a former holder
 * overwrite one. Each worker and the store are separate processes, with an instance of this class
 * each. They share only the messages.
 */
public final class PriceJob implements RegistryLab.Program {
  private int storedPrice;

  /**
   * Runs in a worker, and returns the message for the store.
   *
   * @param lock has {@code isHeld()} and {@code token()}
   * @return a {@code Write(long version, int price)}; the version is yours to use
   */
  @Override
  public Optional<Write> prepare(HeldLock lock, int price) {
    if (!lock.isHeld()) {
      return Optional.empty();
    }
    return Optional.of(new Write(0, price));
  }

  /** Runs in the store, for one message at a time. It may ignore a message. */
  @Override
  public void store(Write write) {
    storedPrice = write.price();
  }

  @Override
  public int price() {
    return storedPrice;
  }
}
