package io.quorate.spring.internal.client;

import static java.util.Objects.requireNonNullElse;

import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.core.tx.remote.TxHeaders;
import io.quorate.spring.internal.InsideBranch;
import io.quorate.spring.internal.SingleUse;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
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
    InsideBranch.onRequest(method);
    Attempt step = Attempt.current();
    StepRequest stepRequest =
        step == null
            ? null
            : new StepRequest(
                step, ClientKind.REST_CLIENT, method, original.getURI(), body, key(request));
    ServiceCall call = new ServiceCall(request, body, execution, locator.get(), stepRequest);
    boolean isIdempotent = !SingleUse.isChange(method) || IDEMPOTENT.contains(method);
    if (step == null || stepRequest == null) {
      return guard.get().call(service, false, isIdempotent, call);
    }
    stepRequest.headers().forEach(request.getHeaders()::set);
    if (step.isHeadersOnly()) {
      return RecordedResponse.of(stepRequest, guard.get().call(service, false, isIdempotent, call))
          .forClient();
    }
    return inStep(
        stepRequest, call, guard.get(), step.check().hasKeys() || !SingleUse.isChange(method));
  }

  static @Nullable String key(HttpRequest request) {
    return request.getHeaders().getFirst(TxHeaders.IDEMPOTENCY_KEY);
  }

  private static ClientHttpResponse inStep(
      StepRequest stepRequest, ServiceCall call, Guard guard, boolean mayRepeat)
      throws IOException {
    RecordedResponse response;
    try {
      ClientHttpResponse received = guard.call(stepRequest.service(), true, mayRepeat, call);
      if (call.sends() != 1) {
        stepRequest.markRepeated();
      }
      response = RecordedResponse.of(stepRequest, received);
    } catch (IOException | RuntimeException failed) {
      RuntimeException unavailable = stepRequest.unavailable(failed, call.mayHaveApplied());
      if (Thread.currentThread().isInterrupted()
          || (failed instanceof RuntimeException other && !guard.isUnavailable(other))) {
        throw failed;
      }
      throw unavailable;
    }
    if (response.classified().handling() == StepRequest.Handling.PASS
        && (stepRequest.usesClientDefaults()
            || !stepRequest.needsBody(response.getStatusCode().value()))) {
      return response.forClient();
    }
    try (response) {
      throw response.classified().exception();
    }
  }
}
