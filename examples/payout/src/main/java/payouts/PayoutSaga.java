package payouts;

import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration
class PayoutSaga {
  @Bean
  SagaDefinition<Payout> payout(Ledger ledger, Bank bank) {
    var steps = Step.on(Payout.class);
    var pay = bank.pay(Bank.API);
    return SagaDefinition.named("payout", 1, Payout.class)
        .then(steps.compensatable("debit", ledger::debit, ledger::credit))
        .then(pay)
        .then(steps.retriable("book", (call, _) -> ledger.book(call, call.result(pay))))
        .onEnd(ledger::finish)
        .build();
  }
}
