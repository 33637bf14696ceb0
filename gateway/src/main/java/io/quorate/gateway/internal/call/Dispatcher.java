package io.quorate.gateway.internal.call;

import com.google.rpc.Code;
import io.grpc.Metadata;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.Head;
import io.quorate.gateway.internal.path.PathMatcher;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes a request to a gRPC method, or else to the HTTP proxy. A request uses the same route table
 * from start to finish, even during a reload.
 *
 * <p>These methods implement the rules of the gateway chapter's protocol. {@code Relay} forwards
 * calls to gRPC services, and {@code ProxyCall} forwards requests to HTTP services.
 *
 * <ul>
 *   <li>Match a gRPC method: {@code Dispatcher.grpc}. A gRPC client gets a gRPC status instead of
 *       an HTTP one, such as {@code UNIMPLEMENTED} for an unknown method.
 *   <li>Match a transcoding rule or an HTTP route, else 404: {@code Dispatcher.json}, which tries
 *       {@code HttpRoutes.handle} if no transcoding rule matches.
 *   <li>Reject an ambiguous path with 400: {@code HttpRoutes.select} throws, and {@code
 *       HttpRoutes.handle} responds. {@code RequestPath.parse} has already rejected malformed paths
 *       and dot segments.
 *   <li>Remove the gateway's headers: {@code HeaderTranslation.toMetadata} for gRPC, {@code
 *       RequestHead.writeClientHeaders} for HTTP, and {@code ClaimHeaders.removeForged} for token
 *       claims. An HTTP route removes them after the checks, while it writes the upstream request.
 *   <li>Identify the caller, else 401: {@code AccessControl.check}.
 *   <li>Check the scopes, else 403, and take a permit, else 429: {@code AccessControl.admit} and
 *       {@code enforce}.
 *   <li>Choose a version and an instance: {@code Canary.takes}, then {@code Visits.select}.
 *   <li>Convert a message: {@code ClientProtocol.read} for a request, and {@code
 *       ClientProtocol.message} for a response.
 *   <li>Forward the request while the service is ready: {@code Relay.onData} and {@code
 *       ProxyCall.onUpstreamWritable}.
 *   <li>Forward the response while the client is ready: {@code Relay.onMessage} and {@code
 *       Attempt.onMessage}. {@code Relay.onWritable} requests the next message when the client has
 *       caught up.
 *   <li>Cancel on a timeout: {@code Relay.withDeadline} and {@code ProxyCall.expire}.
 *   <li>Cancel on a disconnect: {@code Relay.onCancel} and {@code ProxyCall.onCancel}. A stalled
 *       HTTP/1.1 upload can hide the disconnect until a timeout.
 * </ul>
 */
public final class Dispatcher implements Exchange.Handler {
  private static final String GRPC = "application/grpc";
  private static final String GRPC_WEB = "application/grpc-web";

  private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);

  private final RouteTable table;
  private final RequestMemory memory;
  private final int bytesMax;

  /**
   * Creates a dispatcher for one route table.
   *
   * @param bytesMax the maximum message size
   */
  public Dispatcher(RouteTable table, int bytesMax, RequestMemory memory) {
    this.table = table;
    this.memory = memory;
    this.bytesMax = bytesMax;
  }

  @Override
  public Exchange.Listener handle(Exchange exchange) {
    try {
      return dispatch(exchange);
    } catch (RuntimeException e) {
      LOG.error("gateway.request.broken", e);
      exchange.reset();
      return Exchange.Listener.ANSWERED;
    }
  }

  private Exchange.Listener dispatch(Exchange exchange) {
    String path = exchange.path();
    if (path.equals("*") && exchange.method().equals("OPTIONS")) { // RFC 9110 §9.3.7
      exchange.headers(Head.empty().status(Head.OK), true);
      return Exchange.Listener.ANSWERED;
    }
    CharSequence type = exchange.request().get(HttpHeaderNames.CONTENT_TYPE);
    String contentType = type == null ? "" : type.toString().toLowerCase(Locale.ROOT);
    return contentType.startsWith(GRPC) ? grpc(exchange, contentType, path) : json(exchange, path);
  }

  private Exchange.Listener grpc(Exchange exchange, String contentType, String path) {
    boolean isWeb = contentType.startsWith(GRPC_WEB);
    if (!isWeb && !exchange.hasTrailers()) {
      JsonError.send(
          exchange,
          505,
          Code.UNIMPLEMENTED,
          "gRPC over HTTP/1.1 is not supported; use HTTP/2 or gRPC-Web");
      return Exchange.Listener.ANSWERED;
    }
    if (!exchange.method().equals("POST")) {
      return refuseMethod(exchange, path, "POST");
    }
    if (contentType.contains("+") && !contentType.contains("+proto")) {
      // The content type is not forwarded, so the upstream would parse any encoding as protobuf.
      JsonError.send(
          exchange,
          415,
          Code.UNIMPLEMENTED,
          "content-type: " + contentType + " (expected: messages in protobuf)");
      return Exchange.Listener.ANSWERED;
    }
    Target target = table.method(path);
    boolean admitsTransactions = target != null && target.admitsTransactions();
    ClientProtocol client =
        isWeb
            ? new GrpcWebProtocol(exchange, contentType, bytesMax, admitsTransactions)
            : new GrpcProtocol(exchange, bytesMax, admitsTransactions);
    if (target == null || target.rules().visibility() != CallRules.Visibility.ALL) {
      client.end(
          io.grpc.Status.UNIMPLEMENTED.withDescription(path + ": no such method"), new Metadata());
      return Exchange.Listener.ANSWERED;
    }
    return Admission.admit(exchange, client, target, memory);
  }

  private Exchange.Listener json(Exchange exchange, String path) {
    String method = exchange.method();

    PathMatcher.Result<JsonRule> result;
    try {
      result = table.match(method, path);
      if (method.equals("HEAD") && !(result instanceof PathMatcher.Found)) {
        result = table.match("GET", path); // RFC 9110 §9.3.2: GET without the body.
      }
    } catch (IllegalArgumentException e) {
      Exchange.Listener proxied = table.fallback().apply(exchange);
      if (proxied != null) {
        return proxied;
      }
      JsonError.send(exchange, 400, Code.INVALID_ARGUMENT, "path: " + e.getMessage());
      return Exchange.Listener.ANSWERED;
    }
    Exchange.Listener proxied =
        result instanceof PathMatcher.Found ? null : table.fallback().apply(exchange);
    if (proxied != null) {
      return proxied;
    }
    return switch (result) {
      case PathMatcher.Found<JsonRule> found -> transcode(exchange, found);
      case PathMatcher.OtherMethods<JsonRule> others -> {
        Set<String> allowed = new TreeSet<>(others.allowed());
        if (allowed.contains("GET")) {
          allowed.add("HEAD");
        }
        yield refuseMethod(exchange, path, String.join(", ", allowed));
      }
      case PathMatcher.NotFound<JsonRule> none -> {
        if (table.unknown().isEmpty()) {
          JsonError.send(exchange, 404, Code.NOT_FOUND, path + ": no such path");
        } else {
          String services = String.join(", ", table.unknown());
          JsonError.send(
              exchange,
              503,
              Code.UNAVAILABLE,
              path + ": the paths of " + services + " are not known yet");
        }
        yield Exchange.Listener.ANSWERED;
      }
    };
  }

  private Exchange.Listener transcode(Exchange exchange, PathMatcher.Found<JsonRule> found) {
    JsonRule rule = found.rule();
    if (rule.method().isServerStreaming()
        && exchange.request().contains("last-event-id", StreamForm.END_ID, false)) {
      // EventSource reconnects whenever a response ends, until it gets a 204.
      exchange.headers(Head.empty().status("204").set("cache-control", "no-store"), true);
      return Exchange.Listener.ANSWERED;
    }
    JsonRequest request =
        new JsonRequest(exchange.request(), rule, found.values(), exchange.query(), bytesMax);
    return Admission.admit(
        exchange, new JsonProtocol(exchange, rule, request), rule.target(), memory);
  }

  private static Exchange.Listener refuseMethod(Exchange exchange, String path, String allowed) {
    String why = "%s %s is not allowed; use %s".formatted(exchange.method(), path, allowed);
    JsonError.send(exchange, 405, Head.empty().set("allow", allowed), Code.UNIMPLEMENTED, why);
    return Exchange.Listener.ANSWERED;
  }
}
