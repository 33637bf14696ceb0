package cards;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.stripe.Stripe;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The mock provider's events. The test decides when, and how often, they are delivered. */
final class MockWebhooks {
  static final String SECRET = "mock-secret";

  private final List<String> events = new CopyOnWriteArrayList<>();
  private final URI endpoint;

  MockWebhooks(int port) {
    endpoint = URI.create("http://127.0.0.1:" + port + "/webhooks");
  }

  void add(String type, String subject) {
    events.add(
        """
        {"object": "event", "api_version": "%s", "type": "%s", "data": {"object": %s}}
        """
            .formatted(Stripe.API_VERSION, type, subject));
  }

  /** Sends all events, including those that were sent before, and returns the response statuses. */
  List<Integer> deliver(String secret) {
    return events.stream().map(event -> post(event, secret)).toList();
  }

  /** Sends all events, and discards those that the shop acknowledges. */
  void deliverPending() {
    for (String event : List.copyOf(events)) {
      if (post(event, SECRET) == 200) {
        events.remove(event);
      }
    }
  }

  private int post(String event, String secret) {
    try (var http = HttpClient.newHttpClient()) {
      var request =
          HttpRequest.newBuilder(endpoint)
              .header("Content-Type", "application/json")
              .header("Stripe-Signature", sign(event, secret))
              .POST(HttpRequest.BodyPublishers.ofString(event))
              .build();
      return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException("webhook not delivered", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("webhook not delivered", e);
    }
  }

  private static String sign(String event, String secret) throws GeneralSecurityException {
    long time = Instant.now().getEpochSecond(); // The SDK compares it with the system clock.
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(secret.getBytes(UTF_8), mac.getAlgorithm()));
    byte[] signature = mac.doFinal((time + "." + event).getBytes(UTF_8));
    return "t=" + time + ",v1=" + HexFormat.of().formatHex(signature);
  }
}
