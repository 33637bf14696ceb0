package io.quorate.spring.internal.client;

import feign.Capability;
import feign.Client;
import feign.FeignException;
import feign.Request;
import feign.Response;
import io.quorate.core.internal.tx.CurrentCall;
import io.quorate.core.tx.remote.TxHeaders;
import java.io.IOException;
import java.net.URI;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Applies {@link StepRequest} to the requests that a step sends with Feign. */
public record FeignSteps(boolean isEnabled) implements Capability {
  @Override
  public Client enrich(Client client) {
    if (!isEnabled) {
      return client;
    }
    return (request, options) -> {
      CurrentCall step = CurrentCall.get();
      return step == null ? client.execute(request, options) : send(step, client, request, options);
    };
  }

  private static Response send(
      CurrentCall step, Client client, Request request, Request.Options options)
      throws IOException {
    Map<String, Collection<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    headers.putAll(request.headers());
    StepRequest contract =
        StepRequest.claimIfFree(
            step,
            request.httpMethod().name(),
            URI.create(request.url()),
            request.body(),
            headers.containsKey(TxHeaders.IDEMPOTENCY_KEY));
    contract.headers().forEach((name, value) -> headers.put(name, List.of(value)));
    Response response;
    try {
      response =
          client.execute(
              Request.create(
                  request.httpMethod(),
                  request.url(),
                  headers,
                  request.body(),
                  request.charset(),
                  request.requestTemplate()),
              new Request.Options(
                  options.connectTimeout(),
                  options.connectTimeoutUnit(),
                  options.readTimeout(),
                  options.readTimeoutUnit(),
                  /* followRedirects= */ false));
    } catch (IOException failed) {
      throw contract.toUsualException(failed);
    }
    if (StepRequest.isForCaller(response.status())) {
      return response;
    }
    try (response) {
      byte[] error =
          response.body() == null ? new byte[0] : StepRequest.read(response.body()::asInputStream);
      throw contract.toUsualException(
          response.status(),
          name ->
              response.headers().getOrDefault(name, List.of()).stream().findFirst().orElse(null),
          error,
          () ->
              FeignException.errorStatus(
                  contract.service(), response.toBuilder().body(error).build()));
    }
  }
}
