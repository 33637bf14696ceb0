package io.quorate.spring.internal.client;

import io.quorate.core.internal.tx.CurrentCall;
import io.quorate.core.tx.remote.TxHeaders;
import java.io.ByteArrayInputStream;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.WebClientRequestException;
import reactor.core.publisher.Mono;

/**
 * Applies {@link StepRequest} to the requests that a step builds or subscribes to with {@code
 * WebClient}.
 */
public final class WebClientSteps implements ExchangeFilterFunction {
  private static final WebClientSteps FILTER = new WebClientSteps();
  private static final String STEP = CurrentCall.class.getName();

  private WebClientSteps() {}

  /** Adds the filter to a builder, ahead of those that switch threads, and returns the builder. */
  public static Object adapt(Object bean) {
    WebClient.Builder builder = (WebClient.Builder) bean;
    builder.filters(
        all -> {
          all.remove(FILTER);
          all.addFirst(FILTER);
        });
    // A retry subscribes on another thread.
    builder.defaultRequest(
        request ->
            Optional.ofNullable(CurrentCall.get())
                .ifPresent(step -> request.attribute(STEP, step)));
    return bean;
  }

  static Object combineConnectors(Object usual, Supplier<Object> twin) {
    return (ClientHttpConnector)
        (method, url, writer) ->
            Mono.deferContextual(
                context ->
                    ((ClientHttpConnector) (context.hasKey(STEP) ? twin.get() : usual))
                        .connect(method, url, writer));
  }

  @Override
  public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
    if (!(request.attribute(STEP).orElseGet(CurrentCall::get) instanceof CurrentCall step)) {
      return next.exchange(request);
    }
    // The body is not encoded yet, so only the same inserter counts as a retry.
    StepRequest contract =
        StepRequest.claimIfFree(
            step,
            request.method().name(),
            request.url(),
            request.body(),
            request.headers().getFirst(TxHeaders.IDEMPOTENCY_KEY) != null);
    return next.exchange(
            ClientRequest.from(request)
                .headers(headers -> contract.headers().forEach(headers::set))
                .build())
        .contextWrite(context -> context.put(STEP, step))
        .onErrorMap(WebClientRequestException.class, contract::unavailable)
        .flatMap(response -> check(contract, response));
  }

  private static Mono<ClientResponse> check(StepRequest contract, ClientResponse response) {
    int status = response.statusCode().value();
    if (StepRequest.isForCaller(status)) {
      return Mono.just(response);
    }
    return response
        .bodyToMono(byte[].class)
        .onErrorComplete()
        .defaultIfEmpty(new byte[0])
        .flatMap(
            body ->
                Mono.error(
                    contract.toException(
                        status,
                        response.headers().asHttpHeaders()::getFirst,
                        () -> new ByteArrayInputStream(body))));
  }
}
