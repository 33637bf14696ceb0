package io.quorate.tcc;

/**
 * A debit from or a credit to an account.
 *
 * @param out the cents to debit
 * @param in the cents to credit
 */
record Move(String account, long out, long in) {
  static Move from(String account, long cents) {
    return new Move(account, cents, 0);
  }

  static Move to(String account, long cents) {
    return new Move(account, 0, cents);
  }
}
