package io.quorate.resilience;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Flow;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recognizes the responses and exceptions of the common HTTP clients. Types are matched by name and
 * read by reflection, so that none of them, nor the module {@code java.net.http}, has to be
 * present.
 */
@SuppressWarnings("ReferenceEquality") // Two of the classifiers are sentinels.
final class HttpResponses {
  private static final Logger LOG = LoggerFactory.getLogger(HttpResponses.class);
  private static final String RETRY_AFTER = "Retry-After";
  private static final String JDK = "java.net.http.HttpResponse";

  /**
   * The chains of methods that lead to a status and to {@code Retry-After}. A method that ends in
   * {@code (name)} gets the header's name.
   */
  private record Accessors(String status, String retryAfter) {}

  private static final Accessors SPRING =
      new Accessors("getStatusCode.value", "getHeaders.getFirst(name)");
  private static final Map<String, Accessors> TYPES =
      Map.ofEntries(
          Map.entry("org.springframework.http.ResponseEntity", SPRING),
          Map.entry("org.springframework.http.client.ClientHttpResponse", SPRING),
          Map.entry("org.springframework.web.ErrorResponseException", SPRING),
          Map.entry(
              "org.springframework.web.reactive.function.client.WebClientResponseException",
              SPRING),
          Map.entry(
              "org.springframework.web.client.RestClientResponseException",
              new Accessors("getStatusCode.value", "getResponseHeaders.getFirst(name)")),
          Map.entry(
              "org.apache.hc.core5.http.HttpResponse",
              new Accessors("getCode", "getFirstHeader(name).getValue")),
          Map.entry(
              "org.apache.hc.client5.http.HttpResponseException",
              new Accessors("getStatusCode", "")),
          Map.entry(
              "org.apache.http.HttpResponse",
              new Accessors("getStatusLine.getStatusCode", "getFirstHeader(name).getValue")),
          Map.entry(
              "org.apache.http.client.HttpResponseException", new Accessors("getStatusCode", "")),
          Map.entry("okhttp3.Response", new Accessors("code", "header(name)")),
          Map.entry("feign.Response", new Accessors("status", "headers.get(name)")),
          Map.entry("feign.FeignException", new Accessors("status", "responseHeaders.get(name)")),
          Map.entry("java.net.HttpRetryException", new Accessors("responseCode", "")));

  /**
   * {@code HttpURLConnection} reports a status only in the message of a plain {@code IOException}.
   */
  private static final Pattern URL_CONNECTION =
      Pattern.compile("Server returned HTTP response code: (\\d{3}) ");

  private static final Classifier NOT_HTTP = outcome -> null;
  private static final Classifier JDK_RESPONSE = outcome -> Jdk.classify(outcome);

  private static final ClassValue<Classifier> BY_TYPE =
      new ClassValue<>() {
        @Override
        protected Classifier computeValue(Class<?> type) {
          if (type.getName().equals(JDK)) {
            return JDK_RESPONSE;
          }
          Accessors accessors = TYPES.get(type.getName());
          if (accessors != null) {
            return reflective(type, accessors);
          }
          for (Class<?> implemented : type.getInterfaces()) {
            if (get(implemented) != NOT_HTTP) {
              return get(implemented);
            }
          }
          return type.getSuperclass() == null ? NOT_HTTP : get(type.getSuperclass());
        }
      };

  private HttpResponses() {}

  /** Classifies a result or an exception; returns null if it carries no HTTP status. */
  static @Nullable Classification classify(Object outcome) {
    Classifier classifier = BY_TYPE.get(outcome.getClass());
    return classifier == NOT_HTTP ? null : classifier.classify(outcome);
  }

  /** Classifies an exception of {@code HttpURLConnection}; returns null for any other. */
  static @Nullable Classification ofUrlConnection(IOException failure) {
    String message = String.valueOf(failure.getMessage());
    if (failure instanceof FileNotFoundException
        && (message.startsWith("http://") || message.startsWith("https://"))) {
      return Classification.ofHttp(404, null);
    }
    Matcher status = URL_CONNECTION.matcher(message);
    return status.lookingAt()
        ? Classification.ofHttp(Integer.parseInt(status.group(1)), null)
        : null;
  }

  private static List<Method> resolve(Class<?> type, String chain) throws NoSuchMethodException {
    List<Method> methods = new ArrayList<>();
    for (String step : chain.isEmpty() ? new String[0] : chain.split("\\.", -1)) {
      Class<?> owner = methods.isEmpty() ? type : methods.getLast().getReturnType();
      methods.add(
          step.endsWith("(name)")
              ? owner.getMethod(
                  step.replace("(name)", ""), owner == Map.class ? Object.class : String.class)
              : owner.getMethod(step));
    }
    return methods;
  }

  private static @Nullable Object read(@Nullable Object response, List<Method> chain)
      throws ReflectiveOperationException {
    Object value = chain.isEmpty() ? null : response;
    for (Method method : chain) {
      if (value != null) {
        value =
            method.getParameterCount() == 0
                ? method.invoke(value)
                : method.invoke(value, RETRY_AFTER);
      }
    }
    return value instanceof Collection<?> values ? values.stream().findFirst().orElse(null) : value;
  }

  private static Classifier reflective(Class<?> type, Accessors accessors) {
    try {
      List<Method> status = resolve(type, accessors.status());
      List<Method> retryAfter = resolve(type, accessors.retryAfter());
      return response -> {
        try {
          int code = read(response, status) instanceof Integer known ? known : 0;
          if (code < 300 && response instanceof Throwable) {
            return null; // The connection or the body has failed, so the cause decides.
          }
          return Classification.ofHttp(
              code, code < 400 ? null : (String) read(response, retryAfter));
        } catch (ReflectiveOperationException unreadable) {
          return Classification.failure();
        }
      };
    } catch (NoSuchMethodException e) {
      LOG.warn("resilience.http.unsupported type={} missing={}", type.getName(), e.getMessage());
      return NOT_HTTP;
    }
  }

  /** Releases the connection behind a result that the caller will never see. */
  static void discard(@Nullable Object result) {
    if (result == null) {
      return;
    }
    try {
      Classifier classifier = BY_TYPE.get(result.getClass());
      if (classifier == JDK_RESPONSE) {
        Jdk.discard(result);
      } else if (classifier != NOT_HTTP && result instanceof AutoCloseable response) {
        response.close();
      }
    } catch (Exception e) {
      LOG.debug("resilience.http.close-failed", e);
    }
  }

  /** Loaded only once a response of the JDK's client has been seen. */
  private static final class Jdk {
    static @Nullable Classification classify(@Nullable Object outcome) {
      return outcome instanceof HttpResponse<?> response
          ? Classification.ofHttp(
              response.statusCode(), response.headers().firstValue(RETRY_AFTER).orElse(null))
          : null;
    }

    static void discard(Object result) throws Exception {
      Object body = ((HttpResponse<?>) result).body();
      if (body instanceof AutoCloseable stream) {
        stream.close();
      } else if (body instanceof Flow.Publisher<?> publisher) {
        publisher.subscribe(new Cancelling());
      }
    }
  }

  private static final class Cancelling implements Flow.Subscriber<Object> {
    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscription.cancel();
    }

    @Override
    public void onNext(Object item) {}

    @Override
    public void onError(Throwable failure) {}

    @Override
    public void onComplete() {}
  }
}
