package io.quorate.spring.internal.client;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.spring.internal.InsideBranch;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.InterceptingClientHttpRequestFactory;
import org.springframework.web.client.ResponseErrorHandler;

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
    ClientHttpRequestFactory original = template.getRequestFactory();
    template.getInterceptors().addAll(interceptors);
    if (original != null) { // A mocked template has no factory.
      var forSteps =
          new InterceptingClientHttpRequestFactory(
              original,
              List.of((request, body, execution) ->
                  send(request, body, execution, template.getErrorHandler())));
      template.setRequestFactory(
          Redirects.switching(
              original,
              () -> Attempt.current() == null || ServiceCall.isSending() ? original : forSteps,
              null));
      template
          .getClientHttpRequestInitializers()
          .add(request -> {
            InsideBranch.onRequest(request.getMethod().name());
            request.getAttributes().put(URL, request.getURI());
          });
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
    StepRequest stepRequest =
        new StepRequest(
            requireNonNull(Attempt.current()),
            ClientKind.REST_TEMPLATE,
            request.getMethod().name(),
            url,
            body,
            ServiceInterceptor.key(request));
    stepRequest.headers().forEach(request.getHeaders()::set);
    RecordedResponse response;
    try {
      var call =
          new ServiceCall(request, body, execution, ServiceInterceptor.Locator.NONE, stepRequest);
      response = RecordedResponse.of(stepRequest, call.call());
    } catch (IOException failed) {
      throw stepRequest.toIoException(failed);
    }
    if (response.classified().handling() == StepRequest.Handling.PASS) {
      return response.forClient();
    }
    try (response) {
      if (response.classified().handling() == StepRequest.Handling.FAIL) {
        errors.handleError(request.getURI(), request.getMethod(), response);
      }
      throw response.classified().exception();
    }
  }
}
