package io.quorate.compatibility;

import com.sun.net.httpserver.HttpServer;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.remote.http.HttpParticipant;
import io.quorate.core.tx.remote.http.TxHttp;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.tcc.Participant;
import io.quorate.tcc.TccCoordinator;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.h2.jdbcx.JdbcDataSource;

/**
 * The main class of both child processes of {@link MixedParticipantsTest}. The first process serves
 * an HTTP participant. It starts the second one, a coordinator that calls this participant, with a
 * class path that may belong to a different release.
 */
final class MixedParticipants {
  private static final List<String> ORDERS = List.of("fine", "declined", "flaky", "sold-out");
  private static final Duration LONG = Duration.ofMinutes(2);

  private MixedParticipants() {}

  /**
   * Runs one of the two roles. The first argument is the data directory. If the second is the
   * participant's URL, this process is the coordinator. Otherwise it is the participant, and the
   * second argument is the class path on which to start the coordinator.
   */
  public static void main(String[] arguments) throws Exception {
    if (arguments[1].startsWith("http://")) {
      coordinate(Path.of(arguments[0]), URI.create(arguments[1]));
    } else {
      serve(arguments[0], arguments[1]);
    }
  }

  private static void serve(String directory, String classPath) throws Exception {
    var database = new JdbcDataSource();
    database.setURL("jdbc:h2:mem:bank;DB_CLOSE_DELAY=-1");
    try (Connection connection = database.getConnection()) {
      Barrier.h2().createTable(connection);
    }
    List<String> effects = new CopyOnWriteArrayList<>();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        TxHttp.participant(
            (ref, body) -> {
              Verdict verdict =
                  Barrier.h2()
                      .execute(
                          database,
                          ref,
                          connection -> {
                            if (ref.tx().value().endsWith("declined")) {
                              throw new Refusal("declined");
                            }
                            effects.add(ref.key());
                            return new byte[0];
                          });
              boolean isResponseLost = ref.tx().value().endsWith("flaky") && ref.attempt() == 1;
              return isResponseLost ? new Verdict.Unknown("lost") : verdict;
            }));
    server.start();
    try {
      String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
      new ProcessBuilder(
              java,
              "-Dslf4j.internal.verbosity=ERROR",
              "-cp",
              classPath,
              MixedParticipants.class.getName(),
              directory,
              "http://127.0.0.1:" + server.getAddress().getPort())
          .inheritIO()
          .start()
          .waitFor();
      System.out.println(effects);
    } finally {
      server.stop(0);
    }
  }

  private static void coordinate(Path directory, URI url) throws Exception {
    try (var bank = HttpParticipant.builder(url).connectTimeout(LONG).timeout(LONG).build()) {
      var steps = Step.on(String.class);
      var saga =
          SagaDefinition.named("order", 1, String.class)
              .then(
                  steps.compensatableCall(
                      "charge",
                      Codec.nothing(),
                      (call, order) -> bank.call(call.branch(), new byte[0]),
                      (call, order, done) -> bank.call(call.branch(), new byte[0])))
              .then(steps.pivot("ship", (call, order) -> ship(order)))
              .build();
      try (var log = FileTransactionLog.open(directory.resolve("sagas"));
          var sagas = SagaCoordinator.open(log, saga)) {
        for (String order : ORDERS) {
          System.out.println(sagas.run(saga, new TxId(order), order).getClass().getSimpleName());
        }
      }
      var charge = Participant.named("charge", Codec.of(String.class), Codec.bytes()).http(bank);
      try (var log = FileTransactionLog.open(directory.resolve("tcc"));
          var tcc = TccCoordinator.open(log, charge)) {
        for (String order : ORDERS) {
          var outcome =
              tcc.run(
                  new TxId("tcc-" + order),
                  LONG,
                  Codec.of(String.class),
                  scope -> {
                    scope.reserve(charge, order);
                    ship(order);
                    return order;
                  });
          System.out.println(outcome.getClass().getSimpleName());
        }
      }
    }
  }

  private static void ship(String order) {
    if (order.equals("sold-out")) {
      throw new Refusal("sold out");
    }
  }
}
