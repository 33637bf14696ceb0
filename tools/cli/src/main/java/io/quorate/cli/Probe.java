package io.quorate.cli;

import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.core.internal.tx.call.Check;
import io.quorate.core.internal.tx.call.Exchange;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Receipt;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.remote.TxHeaders;
import io.quorate.core.tx.remote.http.HttpParticipant;
import io.quorate.core.tx.remote.http.HttpParticipantBuilder;
import java.net.CookieHandler;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Calls a participant as a coordinator does, and reports each response in detail. Thread-safe. */
final class Probe implements AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

  /**
   * The result of one call.
   *
   * @param status the HTTP status, or less than 100 if there was no response
   * @param receipt the receipt that a coordinator would accept
   * @param header the value of {@code Tx-Receipt}, valid or not. An invalid value may belong to a
   *     concurrent call.
   */
  record Reply(
      BranchRef ref,
      Verdict verdict,
      int status,
      @Nullable Receipt receipt,
      @Nullable String header) {}

  private final AtomicReference<@Nullable String> latestHeader = new AtomicReference<>();
  private final HttpClient client;
  private final HttpParticipant participant;

  Probe(URI base, HttpParticipantBuilder builder) {
    boolean isSecure = "https".equalsIgnoreCase(base.getScheme());
    client =
        HttpClient.newBuilder()
            .connectTimeout(CONNECT_TIMEOUT)
            .version(isSecure ? HttpClient.Version.HTTP_2 : HttpClient.Version.HTTP_1_1)
            .cookieHandler(new HeaderListener())
            .build();
    participant = builder.client(client).build();
  }

  Reply call(BranchRef ref, byte[] payload) {
    try (Attempt attempt = Attempt.ofStep(ref, new Check.Unchecked())) {
      Verdict verdict = participant.call(ref, payload);
      Exchange exchange = attempt.exchanges().getLast();
      Receipt receipt = exchange.receipt();
      String header = latestHeader.getAndSet(null);
      return new Reply(
          ref, verdict, exchange.status(), receipt, receipt == null ? header : receipt.format(ref));
    }
  }

  @Override
  public void close() {
    participant.close();
    client.shutdownNow();
  }

  /**
   * Reads receipts before the coordinator's client discards the invalid ones, so that a wrong key
   * does not pass for no receipt. A cookie handler is the JDK client's only hook for response
   * headers; this one stores no cookies.
   */
  private final class HeaderListener extends CookieHandler {
    @Override
    public Map<String, List<String>> get(URI uri, Map<String, List<String>> requestHeaders) {
      return Map.of();
    }

    @Override
    public void put(URI uri, Map<String, List<String>> responseHeaders) {
      responseHeaders.forEach((name, values) -> {
        if (name.equalsIgnoreCase(TxHeaders.RECEIPT)) {
          latestHeader.set(String.join(", ", values));
        }
      });
    }
  }
}
