package io.quorate.core.tx.remote.http;

import io.quorate.core.time.Ticker;
import java.net.http.HttpClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Supplies a participant's HTTP client, and replaces its own client after a call has got no
 * response. The JDK sends all HTTP/2 requests to a host over one connection, and keeps using it
 * after it has fallen silent, for example behind a firewall. Thread-safe.
 *
 * <p>The dedicated client is replaced at most every 5 s, if a call is abandoned and no other has
 * had a response meanwhile.
 */
final class ClientSupply implements AutoCloseable {
  /** A client that is younger may still be connecting. */
  private static final long AGE_MIN_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Is null for the application's client, which is neither replaced nor closed. */
  private final HttpClient.@Nullable Builder own;

  private final List<HttpClient> replaced = new ArrayList<>();
  private volatile HttpClient current;
  private long replacedNanos = Ticker.system().nanos() - AGE_MIN_NANOS;
  private volatile long respondedNanos = replacedNanos;
  private boolean isClosed;

  ClientSupply(HttpClient given) {
    own = null;
    current = given;
  }

  ClientSupply(HttpClient.Builder own) {
    this.own = own;
    current = own.build();
  }

  HttpClient current() {
    return current;
  }

  /** Reports a response, which shows that the client's connection works. */
  void responded(HttpClient client) {
    if (client.equals(current)) {
      respondedNanos = Ticker.system().nanos();
    }
  }

  /** Reports that a call has been abandoned. A client that has had a response since is kept. */
  synchronized void abandoned(HttpClient client, long beganNanos) {
    long now = Ticker.system().nanos();
    if (own == null
        || isClosed
        || client.version() != HttpClient.Version.HTTP_2
        || !client.equals(current)
        || respondedNanos - beganNanos > 0
        || now - replacedNanos < AGE_MIN_NANOS) {
      return;
    }
    // Only the earlier ones: another thread may be about to send on this client. Their calls in
    // flight continue.
    replaced.forEach(HttpClient::shutdown);
    replaced.removeIf(HttpClient::isTerminated);
    replaced.add(client);
    replacedNanos = now;
    current = own.build();
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    if (own != null) {
      current.shutdownNow();
      replaced.forEach(HttpClient::shutdownNow);
    }
  }
}
