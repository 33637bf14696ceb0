package io.quorate.labs.programs;

import io.quorate.core.tx.Refusal;
import io.quorate.labs.TccLab;
import java.util.HashSet;
import java.util.Set;

/**
 * The airline's part of a trip, which the hotel may decline. It has mistakes for you to find.
 *
 * <p>A seat is free, held or sold, and there are always ten. Calls arrive one at a time, and the
 * fields stand for a database.
 */
public final class Airline implements TccLab.Program {
  // The orders for which each phase has run, so that a duplicate changes nothing.
  private final Set<String> tried = new HashSet<>();
  private final Set<String> confirmed = new HashSet<>();
  private final Set<String> cancelled = new HashSet<>();

  private int free = 10;
  private int held;

  /** The try. Throwing a {@link Refusal} states that it has changed nothing. */
  @Override
  public void reserve(String order, int seats) {
    if (tried.contains(order)) {
      return;
    }
    if (seats > free) {
      throw new Refusal("sold out");
    }
    tried.add(order);
    free -= seats;
    held += seats;
  }

  @Override
  public void confirm(String order, int seats) {
    if (confirmed.add(order)) {
      held -= seats;
    }
  }

  @Override
  public void cancel(String order, int seats) {
    if (cancelled.add(order)) {
      held -= seats;
      free += seats;
    }
  }

  @Override
  public int free() {
    return free;
  }

  @Override
  public int held() {
    return held;
  }
}
