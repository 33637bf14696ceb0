package com.example.payments;

/** A payment that the rules of the business do not allow. */
class PaymentDeclined extends RuntimeException {
  private static final long serialVersionUID = 1;

  PaymentDeclined(String reason) {
    super(reason);
  }
}
