import com.sun.net.httpserver.HttpServer;
import io.quorate.resilience.CallRefusedException;
import io.quorate.resilience.Policy;
import io.quorate.resilience.PolicyConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A service responds with 503, then once with 200, and from then on with 503.
 *
 * <p>During that outage, calls fall back, and the circuit breaker opens and rejects them.
 */
public class CallStock {
  public static void main(String[] args) throws Exception {
    var requests = new AtomicInteger();
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(requests.incrementAndGet() == 2 ? 200 : 503, -1);
          exchange.close();
        });
    server.start();

    var client = HttpClient.newHttpClient();
    var uri = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    Callable<HttpResponse<String>> get =
        () -> client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    var policy =
        Policy.of("stock", PolicyConfig.parse("window=10, windowMin=10, openFirst=30s"))
            .idempotent();

    var response = policy.call(get);
    System.out.println(response.statusCode() + " after " + requests + " requests");

    for (int i = 0; i < 10; i++) {
      policy.callOrElse(get, failure -> response); // Falls back to the earlier 200.
    }
    try {
      policy.call(get);
    } catch (CallRefusedException refused) {
      System.out.println("not sent: " + refused.reason());
    }
    server.stop(0);
  }
}
