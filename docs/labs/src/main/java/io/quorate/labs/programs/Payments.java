package io.quorate.labs.programs;

import io.quorate.core.tx.Refusal;
import io.quorate.labs.CoreLab;
import io.quorate.labs.CoreLab.Bank;
import io.quorate.labs.CoreLab.Charge;
import java.util.HashSet;
import java.util.Set;

/**
 * A payment service that tries to ignore duplicates. It has a mistake for you to find.
 *
 * <p>Each order must be debited exactly once, and every response must name the order's payment. A
 * customer may place several equal orders. Calls arrive one at a time, and the fields stand for a
 * database.
 */
public final class Payments implements CoreLab.Program {
  private final Set<Charge> handled = new HashSet<>();

  /**
   * Charges for an order.
   *
   * @param request has an {@code idempotencyKey()}, the number of the {@code attempt()}, a {@code
   *     customer()} and {@code dollars()}
   * @param bank takes the money each time that it is called, and returns a new payment id
   */
  @Override
  public String charge(Charge request, Bank bank) {
    if (request.dollars() <= 0) {
      throw new Refusal("nothing to pay");
    }
    if (handled.contains(request)) {
      return "already paid";
    }
    String payment = bank.debit(request.customer(), request.dollars());
    handled.add(request);
    return payment;
  }
}
