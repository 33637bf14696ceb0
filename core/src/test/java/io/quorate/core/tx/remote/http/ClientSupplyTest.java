package io.quorate.core.tx.remote.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.time.Ticker;
import java.net.http.HttpClient;
import org.junit.jupiter.api.Test;

class ClientSupplyTest {
  @Test
  void a_client_is_replaced_only_if_it_has_had_no_response_since_the_abandoned_call_began() {
    try (var clients = new ClientSupply(HttpClient.newBuilder())) {
      HttpClient first = clients.current();
      long before = Ticker.system().nanos() - 1;
      clients.responded(first);

      clients.abandoned(first, before);
      assertThat(clients.current()).isSameAs(first);

      clients.abandoned(first, Ticker.system().nanos());
      assertThat(clients.current()).isNotSameAs(first);
    }
  }

  @Test
  void the_applications_client_is_neither_replaced_nor_closed() {
    try (HttpClient given = HttpClient.newHttpClient()) {
      try (var clients = new ClientSupply(given)) {
        clients.abandoned(given, Ticker.system().nanos());
        assertThat(clients.current()).isSameAs(given);
      }
      assertThat(given.isTerminated()).isFalse();
    }
  }
}
