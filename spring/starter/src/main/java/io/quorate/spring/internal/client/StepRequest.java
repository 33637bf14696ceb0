package io.quorate.spring.internal.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.core.internal.Passwords;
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
   * Prepares a request with the step's headers and idempotency key, unless it has a key of its own.
   *
   * @throws IllegalStateException if the step has already sent a different modifying request to the
   *     same host, which would discard this one as a duplicate
   */
  static StepRequest claim(
      CurrentCall step, String method, URI url, @Nullable Object body, boolean hasOwnKey) {
    SingleUse.of(step).followsChange(method);
    boolean isNew =
        hasOwnKey
            || !SingleUse.isChange(method)
            || SingleUse.of(step)
                .claim(
                    Passwords.maskUrl(String.valueOf(url.getAuthority())),
                    method + " " + url.getRawPath(),
                    new @Nullable Object[] {url.getRawQuery(), body});
    return new StepRequest(
        ServiceInterceptor.host(url),
        hasOwnKey ? Map.of() : TxHeaders.render(step.ref()),
        isNew && !RepeatedCalls.isRepeated(step.ref()));
  }

  /**
   * Works like {@link #claim}, but prepares a second modifying request without the step's headers
   * instead of throwing. A participant with a barrier then rejects it, while a step that makes
   * several calls to an ordinary API keeps working. After any earlier modifying request, a plain
   * 409 does not count as a refusal, because the earlier request may need to be compensated.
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
   * Returns the exception that reports an unavailable service. Its verdict is "in progress", which
   * uses up no attempt during the step's retry window. It is never "not sent", because the step may
   * have had other effects.
   */
  RuntimeException unavailable(Throwable failure) {
    return new VerdictException(
        Verdict.Unknown.inProgress(service + ": " + ForeignText.reason(failure)), failure);
  }

  /**
   * Converts a response that is not {@linkplain #isForCaller passed to the step's code} to an
   * exception that carries the verdict.
   */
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
    // An ambiguous 409 gets no verdict as its cause, and so counts as an ordinary failed attempt.
    // As "in progress" it would be retried throughout the retry window, repeating the step's
    // earlier changes each time.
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
