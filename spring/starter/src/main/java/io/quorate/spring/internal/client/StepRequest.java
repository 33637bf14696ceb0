package io.quorate.spring.internal.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.core.internal.tx.CurrentCall;
import io.quorate.core.internal.tx.HttpVerdicts;
import io.quorate.core.internal.tx.VerdictException;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.remote.ForeignText;
import io.quorate.core.tx.remote.RepeatedCalls;
import io.quorate.core.tx.remote.TxHeaders;
import io.quorate.spring.internal.SingleUse;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The participant contract for one HTTP request of a step, whichever client sends it.
 *
 * @param headers those to add to the request
 * @param isFirst whether the participant cannot have received this request before
 */
record StepRequest(String service, Map<String, String> headers, boolean isFirst) {
  private static final int ERROR_BYTES_MAX = 256 << 10;
  private static final Logger LOG = LoggerFactory.getLogger(StepRequest.class);
  private static final Set<Integer> UNAVAILABLE = Set.of(429, 502, 503, 504);

  /**
   * Gives a request the step's key, unless it has its own.
   *
   * @throws IllegalStateException for the step's second change at the same host
   */
  static StepRequest claim(
      CurrentCall step, String method, URI url, @Nullable Object body, boolean hasOwnKey) {
    SingleUse.of(step).followsChange(method);
    boolean isNew =
        hasOwnKey
            || !SingleUse.isChange(method)
            || SingleUse.of(step)
                .claim(
                    String.valueOf(url.getAuthority()),
                    method + " " + url.getRawPath(),
                    new @Nullable Object[] {url.getRawQuery(), body});
    return new StepRequest(
        ServiceInterceptor.host(url),
        hasOwnKey ? Map.of() : TxHeaders.render(step.ref()),
        isNew && !RepeatedCalls.isRepeated(step.ref()));
  }

  /**
   * Like {@link #claim}, but sends a second change without the headers. A barrier then rejects it,
   * while a step that makes several calls to another kind of API keeps working. A plain 409 after
   * any earlier change is no refusal, because that change may need its compensation.
   */
  static StepRequest claimIfFree(
      CurrentCall step, String method, URI url, @Nullable Object body, boolean hasOwnKey) {
    boolean followsChange = SingleUse.of(step).followsChange(method);
    try {
      StepRequest request = claim(step, method, url, body, hasOwnKey);
      return followsChange ? request.repeated() : request;
    } catch (IllegalStateException second) {
      LOG.warn(
          "request sent without the step's key key={} cause={}",
          step.ref().key(),
          second.getMessage());
      return new StepRequest(ServiceInterceptor.host(url), Map.of(), false);
    }
  }

  /** Returns whether the step's code gets a response with this status from its client as usual. */
  static boolean isForCaller(int status) {
    return status / 100 == 2
        || status == 304
        || (status / 100 == 4 && status != 409 && status != 425 && status != 429);
  }

  StepRequest repeated() {
    return new StepRequest(service, headers, false);
  }

  /**
   * An unavailable service counts as in progress, which uses up no attempt during the step's retry
   * window. It never counts as not sent, because the step may have had other effects.
   */
  RuntimeException unavailable(Throwable failure) {
    return new VerdictException(
        Verdict.Unknown.inProgress(service + ": " + ForeignText.reason(failure)), failure);
  }

  /** Returns the exception that ends the step after a response that is not for its code. */
  RuntimeException toException(
      int status, Function<String, @Nullable String> responseHeaders, Callable<InputStream> body) {
    String location = status / 100 == 3 ? responseHeaders.apply("Location") : null;
    byte[] reason = location == null ? read(body) : ("redirected to " + location).getBytes(UTF_8);
    Verdict verdict =
        HttpVerdicts.parse(
            status,
            name -> Optional.ofNullable(responseHeaders.apply(name)),
            reason,
            status == 409 && isFirst);
    return switch (verdict) {
      case Verdict.No no -> new Refusal(no.reason());
      case Verdict.Unknown unknown when UNAVAILABLE.contains(status) ->
          new VerdictException(Verdict.Unknown.inProgress(unknown.cause()), null);
      default -> new VerdictException(verdict, null);
    };
  }

  /**
   * Like {@link #toException}, but returns the client's usual exception for an error that is not a
   * barrier's refusal. The step can catch it; if it does not, the cause has the verdict.
   */
  RuntimeException toUsualException(
      int status,
      Function<String, @Nullable String> responseHeaders,
      byte[] body,
      Supplier<RuntimeException> usual) {
    RuntimeException verdict =
        toException(status, responseHeaders, () -> new ByteArrayInputStream(body));
    if (status < 400 || responseHeaders.apply(TxHeaders.REFUSED) != null) {
      return verdict;
    }
    RuntimeException thrown = usual.get();
    // Counted as an attempt, because repeating the step would repeat its earlier changes too.
    boolean isUnclear =
        status == 409 && VerdictException.toVerdict(verdict) instanceof Verdict.Unknown;
    if (verdict instanceof Refusal refusal) {
      thrown.initCause(new VerdictException(new Verdict.No(refusal.reason()), null));
    } else if (!isUnclear) {
      thrown.initCause(verdict);
    }
    return thrown;
  }

  /** Like {@link #unavailable}, for a client that wraps I/O failures in its own exception. */
  IOException toUsualException(IOException failure) {
    return Thread.currentThread().isInterrupted()
        ? failure
        : new IOException(failure.getMessage(), unavailable(failure));
  }

  static byte[] read(Callable<InputStream> body) {
    try {
      return body.call().readNBytes(ERROR_BYTES_MAX);
    } catch (Exception noBody) {
      return new byte[0];
    }
  }
}
