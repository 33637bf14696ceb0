package io.quorate.compatibility;

import static io.quorate.testsupport.Await.await;

import io.quorate.core.internal.tx.call.Attempt;
import io.quorate.core.internal.tx.call.Exchange;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The child process of {@link OwnKeyInDoubtTest}. Its saga sends a charge under a key of the
 * client's own.
 */
final class OwnKeyInDoubt {
  private static final TxId ID = new TxId("7");

  private OwnKeyInDoubt() {}

  /**
   * Arguments: the data directory, and the provider's status. After a 500, the process stops as
   * soon as the log has the key's checksum. Otherwise it prints the saga's outcome.
   */
  public static void main(String[] arguments) {
    try (var fixture = new Fixture(true, Path.of(arguments[0]), "", "", 0)) {
      run(Backend.FILE.log(fixture), Integer.parseInt(arguments[1]));
    } catch (Throwable failure) {
      failure.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
    Runtime.getRuntime().halt(0);
  }

  private static void run(TransactionLog log, int status) throws Exception {
    var charge =
        Step.on(String.class)
            .pivot("pay", (call, order) -> post(status))
            .retry(Retry.exponential(Duration.ofSeconds(1), Duration.ofSeconds(1)).attempts(1_000))
            .external(ExternalApi.defaults().withKeyLifetime(Duration.ofDays(1)));
    var saga = SagaDefinition.named("order", 1, String.class).then(charge).build();
    try (var sagas = SagaCoordinator.open(log, Backend.runtime(), saga)) {
      var outcome = sagas.runAsync(saga, ID, "lamp");
      if (status == 500) {
        await().until(() -> hasChecksum(log));
      } else {
        System.out.println(outcome.get().getClass().getSimpleName());
      }
    }
  }

  private static boolean hasChecksum(TransactionLog log) {
    return log.read(ID).stream()
        .anyMatch(
            each -> new String(each.body(), StandardCharsets.ISO_8859_1).contains("#own-keys-"));
  }

  /** Records a request as the starter's HTTP clients do. */
  private static void post(int status) throws IOException {
    var entry =
        Attempt.current()
            .begin(new Exchange.Request(Exchange.Kind.REMOTE, "provider", "POST /", "lamp", true));
    entry.useOwnKey("order-7");
    if (status == 500) {
      entry.end(status, null, new Verdict.Unknown("HTTP 500"));
      throw new IOException("HTTP 500");
    }
    entry.end(status, null, new Verdict.Ok(new byte[0]));
  }
}
