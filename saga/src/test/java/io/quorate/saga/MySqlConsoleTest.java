package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.remote.http.TxConsole;
import io.quorate.harness.MySql;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The console on a MySQL log, with a coordinator and without one. */
@Tag("integration")
final class MySqlConsoleTest extends LongRunning {
  @Override
  String newDatabase() throws SQLException {
    return MySql.shared(MySql.Product.MYSQL).newDatabase();
  }

  @Test
  void a_timer_is_moved_and_the_saga_is_abandoned_once_its_version_is_gone() throws Exception {
    start(Setup.REPLICAS, saga(1, hold, approval));
    var client =
        new ConsoleClient(
            TxConsole.builder()
                .coordinator("shop", () -> sender().operator())
                .authorizer(caller -> Optional.of("on-call"))
                .build());
    Instant until = awaitWaiting(ID).plus(FORTNIGHT).truncatedTo(ChronoUnit.SECONDS);
    String move =
        "'id':'%s','action':'MOVE_TIMER','step':'approval','why':'T-1','until':'%s'"
            .formatted(ID, until);
    String abandon = "'id':'%s','action':'ABANDON','step':'','why':'T-2'".formatted(ID);

    assertThat(client.act(move, Map.of()).status()).isEqualTo(200);
    assertThat(client.show(ID.value()))
        .contains("'T-1','by':'on-call'", until.toString(), "'canAbandon':false");

    restart(saga(2, hold));
    var reader = new ConsoleClient(TxConsole.builder().log("shop", ownersLog()).build());
    assertThat(reader.get("/api/inventory?source=shop").body())
        .contains("'version':1,'unfinished':1")
        .doesNotContain("true", "false");
    assertThat(reader.get("/api/transactions?source=shop&status=open").body())
        .contains("'step':'approval'");
    assertThat(reader.act(abandon, Map.of()).status()).isEqualTo(403);
    assertThat(reader.send("POST", "/api/retry-search?source=shop", Map.of(), "").status())
        .isEqualTo(403);
    assertThat(client.get("/api/inventory?source=shop").body()).contains("'runnable':false");
    assertThat(client.show(ID.value()))
        .contains("'canCancel':false,'canAbandon':true")
        .doesNotContain("SIGNAL");

    assertThat(client.act(abandon, Map.of()).status()).isEqualTo(200);
    assertThat(client.show(ID.value()))
        .contains("'state':'ABANDONED'", "'T-2','by':'on-call'", "'canAbandon':false")
        .doesNotContain("'state':'WAITING'");
    assertThat(client.get("/api/inventory?source=shop").body()).isEqualTo("{'versions':[]}");
  }
}
