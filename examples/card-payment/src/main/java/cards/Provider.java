package cards;

import io.quorate.core.tx.ExternalApi;
import io.quorate.saga.StepContext;

/**
 * The steps that call the payment provider, which represents each payment as a payment intent. An
 * application needs only one of the two implementations.
 */
interface Provider {
  /** Returns the declaration of the provider's API that suits this client. */
  ExternalApi api();

  /** Holds the order's amount on its card, and returns the ID of the payment intent. */
  String authorize(StepContext call, Order order) throws Exception;

  /** Releases the hold, unless the customer already has the money back. */
  void release(StepContext call, String intent) throws Exception;

  /** Takes the money that is held. */
  void capture(StepContext call, String intent) throws Exception;

  /** Refunds whatever part of the captured money has not been refunded yet. */
  void refund(StepContext call, String intent) throws Exception;

  /** Fails the attempt if a response with status 200 reports a pending or failed operation. */
  static void requireSucceeded(String status) {
    if (!status.equals("succeeded")) {
      throw new IllegalStateException("status: " + status + " (expected: succeeded)");
    }
  }
}
