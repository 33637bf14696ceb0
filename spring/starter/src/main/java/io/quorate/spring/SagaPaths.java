package io.quorate.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import reactor.core.publisher.Mono;

/**
 * Rejects the paths of {@link SagasEndpoint} that would select another saga. The Actuator drops
 * empty segments and matrix variables before it calls an endpoint, so that the IDs {@code /a},
 * {@code a/} and {@code a;1} all arrive as {@code a}. Only the request has the original path.
 */
final class SagaPaths {
  private static final String PROBLEM =
      "id: the path has an empty segment or a semicolon, which the Actuator would drop; write a"
          + " semicolon as %3B, and use the console for an ID that begins or ends with a slash, or"
          + " has two in a row";

  private static final boolean HAS_SERVLETS =
      ClassUtils.isPresent("jakarta.servlet.Servlet", SagaPaths.class.getClassLoader());

  private SagaPaths() {}

  /** Checks this thread's servlet request, if it has one. */
  static void requireExact() {
    if (HAS_SERVLETS
        && RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes current
        && isAmbiguous(current.getRequest().getRequestURI())) {
      throw new IllegalArgumentException(PROBLEM);
    }
  }

  private static boolean isAmbiguous(String rawPath) {
    String path = StringUtils.uriDecode(rawPath, UTF_8);
    return rawPath.contains(";") || path.contains("//") || path.endsWith("/");
  }

  /** Makes the same check in WebFlux, where an endpoint has no access to its request. */
  record ReactiveFilter(ObjectProvider<PathMappedEndpoints> endpoints) implements WebFilter {
    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
      String path = exchange.getRequest().getPath().pathWithinApplication().value();
      PathMappedEndpoints exposed = endpoints.getIfAvailable();
      String root = exposed == null ? null : exposed.getPath(EndpointId.of("sagas"));
      if (root == null || !path.startsWith(root + "/") || !isAmbiguous(path)) {
        return chain.filter(exchange);
      }
      var response = exchange.getResponse();
      response.setStatusCode(HttpStatus.BAD_REQUEST);
      response.getHeaders().setContentType(MediaType.APPLICATION_JSON);
      byte[] body = "{\"error\":\"%s\"}".formatted(PROBLEM).getBytes(UTF_8);
      return response.writeWith(Mono.just(response.bufferFactory().wrap(body)));
    }
  }
}
