package io.quorate.gateway.internal.call;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.handler.codec.http2.Http2Exception.HeaderListSizeException;
import io.quorate.gateway.internal.http.LogThrottle;
import io.quorate.gateway.internal.status.PercentText;
import io.quorate.resilience.CallRefusedException;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the errors that arise between the gateway and a service. Their descriptions contain
 * addresses and other internals, so they go to the log and the client gets a general one. Errors
 * that the service itself has sent pass unchanged.
 *
 * <p>An error whose description and details exceed {@code limits.message} keeps its code, and its
 * description says that the rest was left out. Only trailers beyond 256 MiB close the connection.
 * An oversized response, or request headers beyond the service's limit, do not count against the
 * circuit breaker.
 */
public final class UpstreamErrors implements ClientInterceptor {
  /** Marks the trailers that have come over the wire; gRPC reports its own errors without them. */
  static final Metadata.Key<String> RECEIVED =
      Metadata.Key.of("quorate-received", Metadata.ASCII_STRING_MARSHALLER);

  private static final Logger LOG = LoggerFactory.getLogger(UpstreamErrors.class);
  private static final int REASON_CHARS_MAX = 500;
  private static final String NOT_GRPC = "HTTP status code ";

  private final String target;
  private final int trailerBytesMax;
  private final Map<Status.Code, LogThrottle> logged = new ConcurrentHashMap<>();

  /**
   * Creates the interceptor for one target.
   *
   * @param trailerBytesMax the size of the largest error details that are passed on
   */
  public UpstreamErrors(String target, int trailerBytesMax) {
    this.target = target;
    this.trailerBytesMax = trailerBytesMax;
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    // Only the calls that a filter makes itself have no tracer yet.
    boolean isTraced = options.getStreamTracerFactories().contains(CallTracers.INSTANCE);
    return new ClosingCall<>(
        next.newCall(
            method, isTraced ? options : options.withStreamTracerFactory(CallTracers.INSTANCE)),
        (status, trailers, listener) -> {
          if (status.isOk()) {
            trailers.discardAll(RECEIVED);
            listener.onClose(status, trailers);
            return;
          }
          Status replaced =
              trailers.removeAll(RECEIVED) == null ? replace(status) : oversized(status, trailers);
          if (replaced == null) {
            listener.onClose(status, trailers);
            return;
          }
          log(method, replaced.getCode(), status);
          listener.onClose(replaced, new Metadata());
        });
  }

  /**
   * Gives the size errors of a single call a code that does not count against the service.
   * Otherwise one client could open the circuit breaker for all.
   */
  static Status excuseSize(Status status, Metadata trailers) {
    return status.isOk() || trailers.containsKey(RECEIVED) || sizeError(status) == null
        ? status
        : Status.OUT_OF_RANGE.withDescription(status.getDescription()).withCause(status.getCause());
  }

  private @Nullable Status oversized(Status status, Metadata trailers) {
    byte[] details = trailers.get(GrpcProtocol.DETAILS);
    int bytes = String.valueOf(status.getDescription()).length();
    return bytes + (details == null ? 0 : details.length) <= trailerBytesMax
        ? null
        : status.withDescription(
            "the service's error was omitted because it exceeds %d bytes"
                .formatted(trailerBytesMax));
  }

  /** Returns null for a status that an interceptor of the application has chosen. */
  private static @Nullable Status replace(Status status) {
    Status size = sizeError(status);
    if (size != null) {
      return size;
    }
    Status plain = status.getCode().toStatus();
    if (status.getCause() instanceof CallRefusedException refused) {
      String reason = refused.reason().name().toLowerCase(Locale.ROOT).replace('_', ' ');
      return plain.withDescription("the route's policy has rejected the call: " + reason);
    }
    if (String.valueOf(status.getDescription()).startsWith(NOT_GRPC)) {
      String why = "the service's response is not gRPC";
      return status.getCode() == Status.Code.UNAVAILABLE
          ? plain.withDescription(why)
          : HttpRefusal.of(502, plain, why).getStatus();
    }
    return switch (status.getCode()) {
      case UNAVAILABLE -> plain.withDescription("the service is unavailable");
      case DEADLINE_EXCEEDED -> plain.withDescription("the service did not respond in time");
      case INTERNAL, UNKNOWN ->
          HttpRefusal.of(502, plain, "the connection to the service has failed").getStatus();
      default -> null;
    };
  }

  /** gRPC has no types for these errors, only descriptions. */
  private static @Nullable Status sizeError(Status status) {
    String description = String.valueOf(status.getDescription());
    if (description.contains("gRPC message exceeds maximum size")) {
      return HttpRefusal.of(
              502, Status.RESOURCE_EXHAUSTED, "the service's response exceeds the message limit")
          .getStatus();
    }
    boolean isRequest =
        description.startsWith(NOT_GRPC + 431)
            || (status.getCause() instanceof HeaderListSizeException size && !size.duringDecode());
    return isRequest
        ? HttpRefusal.of(
                431, Status.RESOURCE_EXHAUSTED, "the headers exceed the limit of the service")
            .getStatus()
        : null;
  }

  /** Logs each kind of failure at most once in 10 s. */
  private void log(MethodDescriptor<?, ?> method, Status.Code kind, Status status) {
    long count = logged.computeIfAbsent(kind, none -> new LogThrottle()).count();
    if (count > 0) {
      Throwable cause = status.getCause();
      String why =
          status.getCode() + ": " + status.getDescription() + (cause == null ? "" : ": " + cause);
      LOG.warn(
          "gateway.upstream.failed route={} to={} count={} why={}",
          method.getServiceName(),
          target,
          count,
          PercentText.encode(why.substring(0, Math.min(why.length(), REASON_CHARS_MAX))));
    }
  }
}
