package com.example.payments;

import io.quorate.core.tx.Phase;
import io.quorate.spring.Branch;
import io.quorate.spring.RefuseOn;
import jakarta.validation.Valid;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.Positive;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Each method takes effect at most once for a step, however often it is called. */
@RestController
@RefuseOn(PaymentDeclined.class)
class PaymentController {
  private static final Logger LOG = LoggerFactory.getLogger(PaymentController.class);
  private static final long LIMIT_CENTS = 50_000;

  record Payment(String id, @NotBlank String customer, @Positive long cents) {}

  private final AccountRepository accounts;

  PaymentController(AccountRepository accounts) {
    this.accounts = accounts;
  }

  @PostMapping("/holds")
  @Branch(Phase.TRY)
  void hold(@Valid @RequestBody Payment payment) {
    Account customer = lock(payment.customer());
    customer.available -= payment.cents();
    customer.held += payment.cents();
    if (customer.available < 0) {
      throw new PaymentDeclined("insufficient funds"); // Rolls back the changes above.
    }
  }

  @PostMapping("/releases")
  @Branch(Phase.CANCEL)
  void release(@Valid @RequestBody Payment payment) {
    Account customer = lock(payment.customer());
    customer.held -= payment.cents();
    customer.available += payment.cents();
  }

  @PostMapping("/captures")
  @Branch(Phase.TRY)
  void capture(@Valid @RequestBody Payment payment) {
    if (payment.cents() > LIMIT_CENTS) {
      throw new PaymentDeclined("over the limit");
    }
    lock(payment.customer()).held -= payment.cents();
    lock("shop").available += payment.cents();
    LOG.info("payment {} captured", payment.id());
  }

  private Account lock(String name) {
    return accounts.findByName(name).orElseThrow(() -> new PaymentDeclined("no account " + name));
  }
}
