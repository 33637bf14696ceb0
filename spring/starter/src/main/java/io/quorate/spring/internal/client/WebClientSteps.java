package io.quorate.spring.internal.client;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.tx.CurrentCall;
import io.quorate.core.tx.remote.TxHeaders;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.reactivestreams.Publisher;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DataBufferUtils;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.http.client.reactive.ClientHttpRequest;
import org.springframework.http.client.reactive.ClientHttpRequestDecorator;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.WebClientRequestException;
import reactor.core.publisher.Flux;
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
    // Capture the step when the request is built, because a retry subscribes on another thread.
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
    var contract =
        new AtomicReference<>(
            new StepRequest(ServiceInterceptor.host(request.url()), Map.of(), false));
    ClientRequest keyed =
        ClientRequest.from(request)
            .body(
                (out, codecs) ->
                    request
                        .body()
                        .insert(
                            new Buffered(
                                out,
                                body -> {
                                  StepRequest claimed =
                                      StepRequest.claimIfFree(
                                          step,
                                          request.method().name(),
                                          request.url(),
                                          body,
                                          out.getHeaders().getFirst(TxHeaders.IDEMPOTENCY_KEY)
                                              != null);
                                  claimed.headers().forEach(out.getHeaders()::set);
                                  contract.set(claimed);
                                }),
                            codecs))
            .build();
    return next.exchange(keyed)
        .contextWrite(context -> context.put(STEP, step))
        .onErrorMap(
            WebClientRequestException.class,
            failed ->
                new WebClientRequestException(
                    requireNonNull(contract.get()).unavailable(failed),
                    failed.getMethod(),
                    failed.getUri(),
                    failed.getHeaders()))
        .flatMap(response -> check(requireNonNull(contract.get()), response));
  }

  /**
   * Buffers the encoded body before the headers are sent, to distinguish a retry from a second
   * change.
   */
  private static final class Buffered extends ClientHttpRequestDecorator {
    private final Consumer<byte[]> beforeSending;

    Buffered(ClientHttpRequest request, Consumer<byte[]> beforeSending) {
      super(request);
      this.beforeSending = beforeSending;
    }

    @Override
    public Mono<Void> writeWith(Publisher<? extends DataBuffer> body) {
      return DataBufferUtils.join(body)
          .map(
              buffer -> {
                byte[] bytes = new byte[buffer.readableByteCount()];
                DataBufferUtils.release(buffer.read(bytes));
                return bytes;
              })
          .defaultIfEmpty(new byte[0])
          .doOnNext(beforeSending)
          .flatMap(bytes -> super.writeWith(Mono.just(bufferFactory().wrap(bytes))));
    }

    @Override
    public Mono<Void> writeAndFlushWith(Publisher<? extends Publisher<? extends DataBuffer>> body) {
      return writeWith(Flux.concat(body));
    }

    @Override
    public Mono<Void> setComplete() {
      beforeSending.accept(new byte[0]);
      return super.setComplete();
    }
  }

  private static Mono<ClientResponse> check(StepRequest contract, ClientResponse response) {
    int status = response.statusCode().value();
    if (StepRequest.isForCaller(status)) {
      return Mono.just(response);
    }
    return response
        .createException()
        .flatMap(
            usual ->
                Mono.error(
                    contract.toUsualException(
                        status,
                        usual.getHeaders()::getFirst,
                        usual.getResponseBodyAsByteArray(),
                        () -> usual)));
  }
}
