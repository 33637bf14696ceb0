package cards;

import cards.MockProvider.Response;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The mock provider's payments, which can be addressed only by the IDs that it assigns. */
final class MockLedger {
  /** The behaviour of a card. Its name is its token. */
  enum Card {
    GOOD,
    DECLINED,
    /** Is declined in the body of a response with status 200. */
    DECLINED_IN_BODY,
    /** Is authorized only after {@link #authenticate}. */
    THREE_D_SECURE,
    CAPTURE_DECLINED,
    /** Its capture gets status 200, but has not succeeded. */
    CAPTURE_PENDING,
    /** Its refunds get status 200, but succeed only with {@link #completeRefunds}. */
    REFUND_PENDING
  }

  private record Intent(String id, String saga, Card card, long cents, String status) {
    String json() {
      return """
      {"object": "payment_intent", "id": "%s", "status": "%s", "amount": %s,
       "metadata": {"saga": "%s"}}
      """
          .formatted(id, status, cents, saga);
    }
  }

  /** A refund, which leaves the status of its payment at {@code succeeded}. */
  private record Refund(String intent, long cents, String status) {
    String json() {
      return """
      {"object": "refund", "status": "%s", "amount": %s}
      """
          .formatted(status, cents);
    }
  }

  private static final Response DECLINE = Response.error(402, "card_error", "card_declined");
  private static final Response WRONG_STATE =
      Response.error(400, "invalid_request_error", "payment_intent_unexpected_state");

  private final Map<String, Intent> intents = new LinkedHashMap<>();
  private final List<Refund> refunds = new ArrayList<>();
  private final MockWebhooks webhooks;

  MockLedger(MockWebhooks webhooks) {
    this.webhooks = webhooks;
  }

  synchronized Response create(Map<String, String> form) {
    String token = form.get("payment_method");
    if (Stream.of(Card.values()).noneMatch(known -> known.name().equals(token))) {
      return Response.error(400, "invalid_request_error", "resource_missing");
    }
    Card card = Card.valueOf(token);
    long cents = Long.parseLong(form.get("amount"));
    var intent =
        new Intent(
            "pi_" + intents.size(),
            form.get("metadata[saga]"),
            card,
            cents,
            "requires_confirmation");
    if (!"true".equals(form.get("confirm"))) {
      return move(intent, intent.status());
    }
    String status =
        switch (card) {
          case DECLINED, DECLINED_IN_BODY -> "requires_payment_method";
          case THREE_D_SECURE -> "requires_action";
          case GOOD, CAPTURE_DECLINED, CAPTURE_PENDING, REFUND_PENDING ->
              "manual".equals(form.get("capture_method")) ? "requires_capture" : "succeeded";
        };
    Response created = move(intent, status);
    return card == Card.DECLINED ? DECLINE : created;
  }

  synchronized Response apply(String operation, String id) {
    Intent intent = intents.get(id);
    if (intent == null) {
      return Response.error(404, "invalid_request_error", "resource_missing");
    }
    return switch (operation) {
      case "retrieve" -> new Response(200, intent.json());
      case "cancel" ->
          intent.status().startsWith("requires_") ? move(intent, "canceled") : WRONG_STATE;
      case "capture" -> intent.status().equals("requires_capture") ? capture(intent) : WRONG_STATE;
      case "refund" ->
          refund(intent, intent.cents() - refundsOf(id).mapToLong(Refund::cents).sum());
      case "refunds" ->
          new Response(
              200,
              "{\"object\": \"list\", \"data\": " + refundsOf(id).map(Refund::json).toList() + "}");
      default -> throw new IllegalArgumentException("operation: " + operation);
    };
  }

  /** Completes 3-D Secure, as the customer does in a browser. */
  synchronized void authenticate() {
    move(intents.get(firstId()), "requires_capture");
  }

  /**
   * Cancels the payment, as an operator does in the dashboard, or the provider when a hold lapses.
   */
  synchronized void cancelByHand() {
    apply("cancel", firstId());
  }

  synchronized void captureByHand() {
    apply("capture", firstId());
  }

  synchronized void refundByHand(long cents) {
    refund(intents.get(firstId()), cents);
  }

  synchronized void completeRefunds() {
    refunds.replaceAll(refund -> new Refund(refund.intent(), refund.cents(), "succeeded"));
  }

  /** Returns the cents that the customer cannot spend, although they have not been captured. */
  synchronized long held() {
    return total("requires_capture") + total("processing");
  }

  /** Returns the cents that have been captured and not refunded. */
  synchronized long paid() {
    return total("succeeded")
        - refunds.stream()
            .filter(refund -> refund.status().equals("succeeded"))
            .mapToLong(Refund::cents)
            .sum();
  }

  private String firstId() {
    return intents.keySet().iterator().next();
  }

  private long total(String status) {
    return intents.values().stream()
        .filter(intent -> intent.status().equals(status))
        .mapToLong(Intent::cents)
        .sum();
  }

  private Response capture(Intent intent) {
    if (intent.card() == Card.CAPTURE_DECLINED) {
      return DECLINE;
    }
    return move(intent, intent.card() == Card.CAPTURE_PENDING ? "processing" : "succeeded");
  }

  private Stream<Refund> refundsOf(String intent) {
    return refunds.stream().filter(refund -> refund.intent().equals(intent));
  }

  private Response refund(Intent intent, long cents) {
    if (!intent.status().equals("succeeded")) {
      return WRONG_STATE;
    }
    if (cents == 0) {
      return Response.error(400, "invalid_request_error", "charge_already_refunded");
    }
    String status = intent.card() == Card.REFUND_PENDING ? "pending" : "succeeded";
    var refund = new Refund(intent.id(), cents, status);
    refunds.add(refund);
    webhooks.add("refund.created", refund.json());
    return new Response(200, refund.json());
  }

  private Response move(Intent before, String status) {
    var intent = new Intent(before.id(), before.saga(), before.card(), before.cents(), status);
    intents.put(intent.id(), intent);
    String event =
        switch (status) {
          case "requires_confirmation" -> "created";
          case "requires_capture" -> "amount_capturable_updated";
          case "requires_payment_method" -> "payment_failed";
          default -> status;
        };
    webhooks.add("payment_intent." + event, intent.json());
    return new Response(200, intent.json());
  }
}
