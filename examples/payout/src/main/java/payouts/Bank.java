package payouts;

import static java.util.Objects.requireNonNull;

import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.saga.Step;
import io.quorate.saga.StepContext;
import java.time.Duration;
import java.util.Optional;
import org.springframework.web.client.RestClient;

/** Sends transfers and looks them up. The starter adds the idempotency key to each POST. */
record Bank(RestClient http) {
  record Instruction(String reference, String payee, long cents) {}

  record Transfer(String id, String state) {}

  record Search(Optional<Transfer> match) {}

  static final ExternalApi API =
      ExternalApi.defaults().withKeyLifetime(Duration.ofHours(23)).withRefusals(402, 422);

  Step<Payout, String> pay(ExternalApi api) {
    return Step.on(Payout.class).externalPivot("pay", Codec.string(), api, this::send, this::find);
  }

  private Verdict send(StepContext call, Payout payout) {
    var instruction = new Instruction(call.key(), payout.seller(), payout.cents());
    var response = http.post().uri("/transfers").body(instruction).retrieve();
    return verdictOf(requireNonNull(response.body(Transfer.class)));
  }

  private Optional<Verdict> find(StepContext call, Payout payout) {
    var response = http.get().uri("/transfers?reference={key}", call.key()).retrieve();
    return requireNonNull(response.body(Search.class)).match().map(Bank::verdictOf);
  }

  private static Verdict verdictOf(Transfer transfer) {
    return switch (transfer.state()) {
      case "pending" -> new Verdict.Ongoing(Duration.ofHours(1));
      case "paid" -> new Verdict.Ok(Codec.string().encode(transfer.id()));
      case "failed", "cancelled", "returned" -> new Verdict.No("transfer " + transfer.state());
      default -> new Verdict.Unknown("unexpected state " + transfer.state());
    };
  }
}
