package io.quorate.compatibility.stored.participants;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.remote.http.HttpParticipant;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.tcc.Participant;
import io.quorate.tcc.TccCoordinator;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The {@code Idempotency-Key} headers that a provider with a length limit has stored. If a later
 * release shortened a key differently, the provider would treat a retry as a second charge.
 */
public final class ShortenedKeyStore implements Store {
  private static final ExternalApi API =
      ExternalApi.defaults().withKeyLifetime(Duration.ofDays(1)).withKeyLengthMax(34);

  /** The quoted key of the first action has exactly the maximum length. */
  private static final List<TxId> IDS =
      List.of(new TxId("order/0123456789abcdef01"), new TxId("order/0123456789abcdef012"));

  private static List<String> sentKeys(Path directory) throws Exception {
    List<String> keys = new CopyOnWriteArrayList<>();
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getRequestBody().readAllBytes();
            String key = exchange.getRequestHeaders().getFirst("Idempotency-Key");
            keys.add(exchange.getRequestURI() + " " + key);
            exchange.sendResponseHeaders(200, -1);
          }
        });
    server.start();
    URI base = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    try (var provider = HttpParticipant.builder(base).timeout(Fixture.LONG).build()) {
      compensateSagas(directory.resolve("saga"), provider);
      var card =
          Participant.named("pay", Codec.string(), Codec.bytes()).http(provider).external(API);
      try (var log = FileTransactionLog.open(directory.resolve("tcc"));
          var tcc = TccCoordinator.open(log, card)) {
        tcc.run(IDS.getLast(), Fixture.LONG, card.with("lamp"));
      }
      return keys;
    } finally {
      server.stop(0);
    }
  }

  private static void compensateSagas(Path directory, HttpParticipant provider) throws Exception {
    var steps = Step.on(String.class);
    var pay =
        steps.compensatableCall(
            "pay",
            Codec.bytes(),
            (call, input) -> provider.call(call.branch(), new byte[1]),
            (call, input, charge) -> provider.call(call.branch(), new byte[1]));
    Step<String, Void> ship =
        steps.pivot(
            "ship",
            (call, input) -> {
              throw new Refusal("sold out");
            });
    var order =
        SagaDefinition.named("order", 1, String.class)
            .then(pay.timeout(Fixture.LONG).external(API.withSettling(true)))
            .then(ship)
            .build();
    try (var log = FileTransactionLog.open(directory);
        var sagas = SagaCoordinator.open(log, order)) {
      IDS.forEach(id -> sagas.runAsync(order, id, "lamp").join());
    }
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    List<String> stored = Files.readAllLines(fixture.directory.resolve("keys"));
    stored.forEach(fixture::report);
    assertThat(sentKeys(fixture.directory.resolve("reader"))).isEqualTo(stored);
  }
}
