package io.quorate.resilience;

import java.lang.reflect.Method;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recognizes the responses and exceptions of the JDK's and Spring's HTTP clients. Types are matched
 * by name, so that neither Spring nor the module {@code java.net.http} has to be present, and
 * Spring's are read by reflection, which works with every version and class loader.
 */
@SuppressWarnings("ReferenceEquality") // Two of the classifiers are sentinels.
final class HttpResponses {
  private static final Logger LOG = LoggerFactory.getLogger(HttpResponses.class);
  private static final String RETRY_AFTER = "Retry-After";
  private static final String JDK = "java.net.http.HttpResponse";

  /** Spring's types that have {@code getStatusCode()}, and their accessors for the headers. */
  private static final Map<String, String> SPRING =
      Map.of(
          "org.springframework.http.ResponseEntity", "getHeaders",
          "org.springframework.http.client.ClientHttpResponse", "getHeaders",
          "org.springframework.web.client.RestClientResponseException", "getResponseHeaders",
          "org.springframework.web.reactive.function.client.WebClientResponseException",
              "getHeaders");

  private static final Classifier NOT_HTTP = outcome -> null;
  private static final Classifier JDK_RESPONSE = outcome -> Jdk.classify(outcome);

  private static final ClassValue<Classifier> BY_TYPE =
      new ClassValue<>() {
        @Override
        protected Classifier computeValue(Class<?> type) {
          if (type.getName().equals(JDK)) {
            return JDK_RESPONSE;
          }
          String headers = SPRING.get(type.getName());
          if (headers != null) {
            return spring(type, headers);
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

  private static Classifier spring(Class<?> type, String headersAccessor) {
    try {
      Method status = type.getMethod("getStatusCode");
      Method value = status.getReturnType().getMethod("value");
      Method headers = type.getMethod(headersAccessor);
      Method first = headers.getReturnType().getMethod("getFirst", String.class);
      return response -> {
        try {
          int code = (Integer) value.invoke(status.invoke(response));
          Object all = code < 400 ? null : headers.invoke(response);
          return Classification.ofHttp(
              code, all == null ? null : (String) first.invoke(all, RETRY_AFTER));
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
