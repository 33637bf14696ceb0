package io.quorate.spring.internal.client;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.tx.CurrentCall;
import io.quorate.core.tx.remote.TxHeaders;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpRequest;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.InterceptingClientHttpRequestFactory;
import org.springframework.web.client.ResponseErrorHandler;
import org.springframework.web.client.RestClientResponseException;

/**
 * Applies {@link StepRequest} to the requests that a step sends with {@code RestTemplate}. It wraps
 * the request factory, because an interceptor would make Spring buffer all bodies outside steps
 * too.
 */
@SuppressWarnings({"deprecation", "removal"}) // Applications still use it.
final class RestTemplateSteps {
  /** The attribute with the URL before a load balancer has replaced the service's name. */
  private static final String URL = RestTemplateSteps.class.getName();

  private RestTemplateSteps() {}

  static Object adapt(Object bean) {
    var template = (org.springframework.web.client.RestTemplate) bean;
    var interceptors = new ArrayList<>(template.getInterceptors());
    // With interceptors, getRequestFactory would return a wrapper.
    template.getInterceptors().clear();
    ClientHttpRequestFactory usual = template.getRequestFactory();
    template.getInterceptors().addAll(interceptors);
    if (usual != null) { // A mocked template has no factory.
      var forSteps =
          new InterceptingClientHttpRequestFactory(
              usual,
              List.of(
                  (request, body, execution) ->
                      send(request, body, execution, template.getErrorHandler())));
      template.setRequestFactory(
          Redirects.switching(
              usual,
              () -> CurrentCall.get() == null || ServiceCall.isSendingForStep() ? usual : forSteps,
              null));
      template
          .getClientHttpRequestInitializers()
          .add(request -> request.getAttributes().put(URL, request.getURI()));
    }
    return bean;
  }

  private static ClientHttpResponse send(
      HttpRequest request,
      byte[] body,
      ClientHttpRequestExecution execution,
      ResponseErrorHandler errors)
      throws IOException {
    URI url = (URI) request.getAttributes().getOrDefault(URL, request.getURI());
    StepRequest contract =
        StepRequest.claimIfFree(
            requireNonNull(CurrentCall.get()),
            request.getMethod().name(),
            url,
            body,
            ServiceInterceptor.hasOwnKey(request));
    contract.headers().forEach(request.getHeaders()::set);
    ClientHttpResponse response;
    HttpStatusCode status;
    try {
      response =
          new ServiceCall(request, body, execution, ServiceInterceptor.Locator.NONE, true).call();
      status = response.getStatusCode();
    } catch (IOException failed) {
      throw contract.toUsualException(failed);
    }
    if (StepRequest.isForCaller(status.value())) {
      return response;
    }
    try (response) {
      HttpHeaders headers = response.getHeaders();
      try {
        if (status.isError() && headers.getFirst(TxHeaders.REFUSED) == null) {
          errors.handleError(request.getURI(), request.getMethod(), response);
        }
      } catch (RestClientResponseException usual) {
        throw contract.toUsualException(
            status.value(), headers::getFirst, usual.getResponseBodyAsByteArray(), () -> usual);
      }
      throw contract.toException(status.value(), headers::getFirst, response::getBody);
    }
  }
}
