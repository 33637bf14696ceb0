package io.quorate.spring.internal.client;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.URI;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.support.HttpRequestWrapper;
import org.springframework.util.ClassUtils;

/** One request, which can be sent several times and to several instances of its service. */
public final class ServiceCall implements Callable<ClientHttpResponse> {
  private static final int CAUSES_MAX = 10;

  /**
   * Whether Spring runs the later interceptors again for each send. Spring 6 runs them only once,
   * so the headers that they add must be kept for retries.
   */
  private static final boolean REPEATS_INTERCEPTORS =
      ClassUtils.hasMethod(
          ClientHttpRequestInterceptor.class, "andThen", ClientHttpRequestInterceptor.class);

  /**
   * Whether this thread is sending a step's request, which must not follow redirects. It is a
   * thread-local because the request factory has no parameter for this.
   */
  private static final ThreadLocal<Boolean> FOR_STEP = ThreadLocal.withInitial(() -> false);

  private final boolean isForStep;
  private final HttpRequest request;
  private final byte[] body;
  private final ClientHttpRequestExecution execution;
  private final ServiceInterceptor.Locator locator;
  private final AtomicInteger sends = new AtomicInteger();

  ServiceCall(
      HttpRequest request,
      byte[] body,
      ClientHttpRequestExecution execution,
      ServiceInterceptor.Locator locator,
      boolean isForStep) {
    this.isForStep = isForStep;
    this.request = request;
    this.body = body;
    this.execution = execution;
    this.locator = locator;
  }

  static boolean isSendingForStep() {
    return FOR_STEP.get();
  }

  /** Returns how often a service may have received the request. */
  int sends() {
    return sends.get();
  }

  /**
   * Makes one attempt. If an instance cannot be connected to, the next one is tried, because a
   * crashed instance stays registered for a while.
   */
  @Override
  public ClientHttpResponse call() throws IOException {
    List<URI> instances = locator.locate(request.getURI());
    if (instances.isEmpty()) {
      return send(request.getURI());
    }
    for (URI instance : instances.subList(0, instances.size() - 1)) {
      try {
        return send(instance);
      } catch (IOException failed) {
        if (!isNotConnected(failed)) {
          throw failed;
        }
      }
    }
    return send(instances.getLast());
  }

  private ClientHttpResponse send(URI url) throws IOException {
    HttpHeaders headers = REPEATS_INTERCEPTORS ? new HttpHeaders() : request.getHeaders();
    if (REPEATS_INTERCEPTORS) {
      request.getHeaders().forEach(headers::addAll);
    }
    HttpRequest addressed =
        new HttpRequestWrapper(request) {
          @Override
          public URI getURI() {
            return url;
          }

          @Override
          public HttpHeaders getHeaders() {
            return headers;
          }
        };
    sends.incrementAndGet();
    boolean outer = FOR_STEP.get();
    FOR_STEP.set(isForStep);
    try {
      return execution.execute(addressed, body);
    } catch (IOException failed) {
      if (isNotConnected(failed)) {
        sends.decrementAndGet();
      }
      throw failed;
    } finally {
      FOR_STEP.set(outer);
    }
  }

  private static boolean isNotConnected(Throwable failure) {
    Throwable each = failure;
    for (int depth = 0; each != null && depth < CAUSES_MAX; depth++, each = each.getCause()) {
      if (each instanceof ConnectException
          || each instanceof NoRouteToHostException
          || each.getClass().getName().endsWith("ConnectTimeoutException")) {
        return true;
      }
    }
    return false;
  }
}
