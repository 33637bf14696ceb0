package cards;

import org.springframework.test.context.ActiveProfiles;

/** Runs the same cases with {@link RestProvider}. */
@ActiveProfiles("rest-client")
class RestClientCheckoutTest extends CheckoutTest {
  /** Callers get the status, without the provider's response. */
  @Override
  String declineReason() {
    return "HTTP 402";
  }
}
