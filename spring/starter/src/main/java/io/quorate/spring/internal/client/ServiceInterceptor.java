package io.quorate.spring.internal.client;

import static java.util.Objects.requireNonNullElse;

import io.quorate.core.internal.tx.CurrentCall;
import io.quorate.core.tx.remote.TxHeaders;
import io.quorate.spring.internal.SingleUse;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.support.HttpRequestWrapper;

/**
 * The interceptor of {@code RestClient}. It resolves service names and applies their policies.
 * Within a step, it also adds the step's headers and turns responses into verdicts.
 */
public record ServiceInterceptor(Supplier<Locator> locator, Supplier<Guard> guard)
    implements ClientHttpRequestInterceptor {

  private static final Pattern SERVICE_NAME =
      Pattern.compile("(?!localhost$)[A-Za-z][\\w-]{0,199}");

  private static final Set<String> IDEMPOTENT = Set.of("PUT", "DELETE");

  /** Finds the instances of a service. */
  public interface Locator {
    /** Resolves no service name. */
    Locator NONE = url -> List.of();

    /** Returns the URLs to try, in order, or none if the host is not a known service. */
    List<URI> locate(URI url) throws IOException;
  }

  /** Runs the attempts of a call under its service's policy. */
  public interface Guard {
    /** Applies no policy. */
    Guard NONE = (service, isInStep, isIdempotent, attempts) -> attempts.call();

    /** Returns the response of the last attempt. */
    ClientHttpResponse call(
        String service, boolean isInStep, boolean isIdempotent, ServiceCall attempts)
        throws IOException;

    /** Returns whether the policy has thrown this to reject or time out a call. */
    default boolean isUnavailable(RuntimeException thrown) {
      return false;
    }
  }

  /** Returns whether a host is a name without a domain, such as {@code payments}. */
  public static boolean isServiceName(String host) {
    return SERVICE_NAME.matcher(host).matches();
  }

  /** Returns the host of a URL, even with an underscore, which {@link URI} does not parse. */
  static String host(URI url) {
    return requireNonNullElse(
        url.getHost(), requireNonNullElse(url.getAuthority(), "").replaceFirst(".*@", ""));
  }

  @Override
  public ClientHttpResponse intercept(
      HttpRequest request, byte[] body, ClientHttpRequestExecution execution) throws IOException {
    HttpRequest original = request;
    while (original instanceof HttpRequestWrapper wrapper) {
      // Unwrap to find the service name, which Spring Cloud's load balancer replaces with an
      // address.
      original = wrapper.getRequest();
    }
    String service = host(original.getURI());
    String method = request.getMethod().name();
    CurrentCall step = CurrentCall.get();
    ServiceCall call = new ServiceCall(request, body, execution, locator.get(), step != null);
    if (step == null) {
      boolean isIdempotent = !SingleUse.isChange(method) || IDEMPOTENT.contains(method);
      return guard.get().call(service, false, isIdempotent, call);
    }
    StepRequest contract =
        StepRequest.claim(step, method, original.getURI(), body, hasOwnKey(request));
    return inStep(contract, request, call, guard.get());
  }

  static boolean hasOwnKey(HttpRequest request) {
    return request.getHeaders().getFirst(TxHeaders.IDEMPOTENCY_KEY) != null;
  }

  private static ClientHttpResponse inStep(
      StepRequest contract, HttpRequest request, ServiceCall call, Guard guard) throws IOException {
    contract.headers().forEach(request.getHeaders()::set);
    ClientHttpResponse response;
    int status;
    try {
      response = guard.call(contract.service(), true, true, call);
      status = response.getStatusCode().value();
    } catch (IOException | RuntimeException failed) {
      if (Thread.currentThread().isInterrupted()
          || (failed instanceof RuntimeException other && !guard.isUnavailable(other))) {
        throw failed;
      }
      throw contract.unavailable(failed);
    }
    if (StepRequest.isForCaller(status)) {
      return response;
    }
    try (response) {
      throw (call.sends() == 1 ? contract : contract.repeated())
          .toException(status, response.getHeaders()::getFirst, response::getBody);
    }
  }
}
