package payouts;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.ResolutionRefusedException;
import io.quorate.saga.SagaCoordinator;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Receives the bank's notice that a transfer has changed. Only the lookup is believed. */
@RestController
class WebhookController {
  private final SagaCoordinator coordinator;

  WebhookController(SagaCoordinator coordinator) {
    this.coordinator = coordinator;
  }

  @PostMapping("/payouts/{id}/webhook")
  ResponseEntity<Void> onWebhook(@PathVariable("id") TxId id) {
    Outcome<?> outcome = coordinator.outcome(id).orElse(null);
    if (outcome instanceof Outcome.Pending || outcome instanceof Outcome.Parked) {
      try {
        var poll = new Resolution("pay", Resolution.Action.RETRY, "bank", "webhook");
        coordinator.operator().resolve(id, poll);
      } catch (ResolutionRefusedException busy) {
        return ResponseEntity.status(HttpStatus.SERVICE_UNAVAILABLE).build();
      }
    }
    return ResponseEntity.ok().build();
  }
}
