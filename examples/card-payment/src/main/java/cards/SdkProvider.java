package cards;

import com.stripe.StripeClient;
import com.stripe.exception.CardException;
import com.stripe.exception.InvalidRequestException;
import com.stripe.exception.StripeException;
import com.stripe.model.PaymentIntent;
import com.stripe.model.Refund;
import com.stripe.net.RequestOptions;
import com.stripe.param.PaymentIntentCreateParams;
import com.stripe.param.RefundCreateParams;
import com.stripe.param.RefundListParams;
import com.stripe.service.PaymentIntentService;
import com.stripe.service.RefundService;
import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Refusal;
import io.quorate.saga.StepContext;
import java.util.concurrent.Callable;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Service;

/** Calls the provider through its SDK, whose requests and responses the saga cannot see. */
@Service
@Profile("!rest-client")
class SdkProvider implements Provider {
  private final PaymentIntentService intents;
  private final RefundService refunds;

  SdkProvider(StripeClient stripe) {
    intents = stripe.v1().paymentIntents();
    refunds = stripe.v1().refunds();
  }

  @Override
  public ExternalApi api() {
    return ProviderSettings.WITH_SDK;
  }

  @Override
  public String authorize(StepContext call, Order order) throws Exception {
    var request =
        PaymentIntentCreateParams.builder()
            .setAmount(order.cents())
            .setCurrency("eur")
            .addAllowedPaymentMethodType(PaymentIntentCreateParams.AllowedPaymentMethodType.CARD)
            .setPaymentMethod(order.card())
            .setCaptureMethod(PaymentIntentCreateParams.CaptureMethod.MANUAL)
            .setConfirm(true)
            .putMetadata("saga", call.tx().value())
            .build();
    return sendOrRefuse(call, () -> intents.create(request, keyOf(call))).getId();
  }

  @Override
  public void capture(StepContext call, String intent) throws Exception {
    PaymentIntent captured = sendOrRefuse(call, () -> intents.capture(intent, keyOf(call)));
    Provider.requireSucceeded(captured.getStatus());
  }

  private static <T> T sendOrRefuse(StepContext call, Callable<T> request) throws Exception {
    try {
      return request.call();
    } catch (CardException declined) {
      throw new Refusal("card declined");
    } catch (InvalidRequestException invalid) {
      if (invalid.getStatusCode() == 400 && !call.isRepeat()) {
        throw new Refusal("invalid request: " + invalid.getCode());
      }
      throw invalid;
    }
  }

  private static RequestOptions keyOf(StepContext call) {
    return RequestOptions.builder().setIdempotencyKey(call.key()).build();
  }

  @Override
  public void release(StepContext call, String intent) throws StripeException {
    if (isUndone(intent)) {
      call.markAlreadyUndone();
    } else {
      intents.cancel(intent, keyOf(call));
    }
  }

  @Override
  public void refund(StepContext call, String intent) throws StripeException {
    if (isUndone(intent)) {
      call.markAlreadyUndone();
    } else {
      var request = RefundCreateParams.builder().setPaymentIntent(intent).build();
      Provider.requireSucceeded(refunds.create(request, keyOf(call)).getStatus());
    }
  }

  private boolean isUndone(String intent) throws StripeException {
    PaymentIntent payment = intents.retrieve(intent);
    return payment.getStatus().equals("canceled") || refunded(intent) == payment.getAmount();
  }

  /**
   * Adds up the refunds that have succeeded. A partial refund is therefore completed, and a pending
   * one is checked again on each retry.
   */
  private long refunded(String intent) throws StripeException {
    var request = RefundListParams.builder().setPaymentIntent(intent).setLimit(100L).build();
    return refunds.list(request).getData().stream()
        .filter(refund -> refund.getStatus().equals("succeeded"))
        .mapToLong(Refund::getAmount)
        .sum();
  }
}
