package io.quorate.gateway.internal.proxy;

import com.google.rpc.Code;
import io.quorate.gateway.internal.call.JsonError;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.resilience.CallRefusedException;
import io.quorate.resilience.CallTimeoutException;
import java.io.IOException;
import java.net.ConnectException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** The reason why a request has no response. Its message is for clients, and names no address. */
final class UpstreamFailure extends IOException {
  private static final long serialVersionUID = 1;

  private final int httpStatus;

  private UpstreamFailure(int httpStatus, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.httpStatus = httpStatus;
  }

  /**
   * Returns the failure of an attempt that has reached no endpoint. By its {@link
   * ConnectException}, a policy recognizes a request that it may retry whatever the method is.
   *
   * @param last why the last endpoint could not be used; null if there is none
   */
  static UpstreamFailure unsent(@Nullable Throwable last) {
    return last instanceof SSLException || (last != null && last.getCause() instanceof SSLException)
        ? new UpstreamFailure(
            502, "the TLS handshake with the upstream has failed", new ConnectException())
        : new UpstreamFailure(503, "the upstream is unavailable", new ConnectException());
  }

  /** Returns the failure of a request that the upstream may have processed. */
  static UpstreamFailure badResponse() {
    return new UpstreamFailure(502, "the upstream has sent no valid response", null);
  }

  static UpstreamFailure timeout() {
    return new UpstreamFailure(504, "the upstream has not responded in time", null);
  }

  /** Translates the failure of a call under a policy, whose own messages name the target. */
  static UpstreamFailure of(Throwable failure) {
    return switch (failure) {
      case UpstreamFailure own -> own;
      case CallTimeoutException late -> timeout();
      case CallRefusedException refused ->
          new UpstreamFailure(
              503,
              refused.reason() == CallRefusedException.Reason.BREAKER_OPEN
                  ? "the upstream is unavailable: the circuit breaker is open"
                  : "the upstream is overloaded: too many requests are in flight",
              null);
      default -> badResponse();
    };
  }

  void sendTo(Exchange exchange) {
    JsonError.send(
        exchange,
        httpStatus,
        httpStatus == 504 ? Code.DEADLINE_EXCEEDED : Code.UNAVAILABLE,
        String.valueOf(getMessage()));
  }
}
