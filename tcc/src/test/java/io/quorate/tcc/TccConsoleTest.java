package io.quorate.tcc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.internal.tx.console.ConsoleRequest;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.remote.http.TxConsole;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Cancellations in the console, whose records TCC writes in the background. */
@Timeout(300)
class TccConsoleTest {
  private static final TxId ID = new TxId("trip");

  private static int cancel(TccCoordinator tcc, String user) throws IOException {
    Map<String, String> headers = Map.of("Host", "localhost", "Content-Type", "application/json");
    String body = "{\"id\":\"trip\",\"action\":\"CANCEL\",\"step\":\"\",\"why\":\"T-1\"}";
    return TxConsole.builder()
        .coordinator("trips", tcc::operator)
        .authorizer(caller -> Optional.of(user))
        .build()
        .handle(
            new ConsoleRequest(
                "POST",
                "/console",
                "/api/action",
                "source=trips",
                name -> Optional.ofNullable(headers.get(name)),
                Optional.empty(),
                new ByteArrayInputStream(body.getBytes(UTF_8))))
        .status();
  }

  @Test
  void a_cancellation_is_confirmed_once_the_log_has_it() throws Exception {
    var database = new JdbcDataSource();
    database.setURL("jdbc:h2:mem:tcc-console;DB_CLOSE_DELAY=-1");
    var config = JdbcLogConfig.builder(database).createTables(true);
    var hotel = FakeResource.named("hotel", 80);
    List<Integer> statuses = new ArrayList<>();

    try (var log = JdbcTransactionLog.open(config.lazyFlushAfter(Duration.ofMillis(300)).build());
        var tcc = TccCoordinator.open(log, hotel.participant())) {
      Outcome<Long> outcome =
          tcc.run(
              ID,
              Duration.ofMinutes(5),
              Codec.of(Long.class),
              scope -> {
                long price = scope.reserve(hotel.with("room"));
                statuses.add(cancel(tcc, "on-call"));
                statuses.add(cancel(tcc, "support"));
                return price;
              });

      assertThat(statuses).containsExactly(200, 409);
      assertThat(outcome).isEqualTo(new Outcome.Undone<>(ID, "cancelled: T-1 (by on-call)"));

      // An fsync would keep the reservation for as long as the log is down.
      assertThat(log.read(ID)).extracting(r -> r.kind() + " " + r.force()).contains("DECIDE LAZY");
    }
  }
}
