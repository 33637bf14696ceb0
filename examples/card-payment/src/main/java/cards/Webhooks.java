package cards;

import com.stripe.StripeClient;
import com.stripe.exception.SignatureVerificationException;
import com.stripe.model.Event;
import com.stripe.model.PaymentIntent;
import com.stripe.model.StripeObject;
import io.quorate.core.tx.machine.RequestRefusedException;
import io.quorate.spring.Sagas;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** Passes the provider's events to their sagas, and acknowledges each once that is durable. */
@RestController
class Webhooks {
  private static final Logger LOG = LoggerFactory.getLogger(Webhooks.class);

  private final StripeClient stripe;
  private final Sagas sagas;
  private final String secret;

  Webhooks(StripeClient stripe, Sagas sagas, @Value("${provider.webhook-secret}") String secret) {
    this.stripe = stripe;
    this.sagas = sagas;
    this.secret = secret;
  }

  @PostMapping("/webhooks")
  void receive(@RequestBody String body, @RequestHeader("Stripe-Signature") String signature) {
    Event event = verify(body, signature);
    // Fails if the event's API version does not match the SDK's, rather than dropping the event.
    StripeObject subject = event.getDataObjectDeserializer().getObject().orElseThrow();
    if (!(subject instanceof PaymentIntent intent)) {
      return;
    }
    // The account can have other payments, and a saga is not retained forever.
    String id = intent.getMetadata().get("saga");
    if (id == null || sagas.outcome(id).isEmpty()) {
      return;
    }
    try {
      switch (event.getType()) {
        case "payment_intent.amount_capturable_updated" ->
            sagas.signal(id, CheckoutSaga.AUTHORIZED, intent.getId());
        case "payment_intent.payment_failed" -> sagas.cancel(id, "card declined");
        default -> {}
      }
    } catch (RequestRefusedException tooLate) {
      LOG.info("webhook ignored saga={} reason={}", id, tooLate.getMessage());
    }
  }

  private Event verify(String body, String signature) {
    try {
      return stripe.constructEvent(body, signature, secret);
    } catch (SignatureVerificationException invalid) {
      throw new ResponseStatusException(HttpStatus.BAD_REQUEST, "invalid signature", invalid);
    }
  }
}
