package store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElseGet;

import com.sun.net.httpserver.HttpServer;
import io.quarkus.runtime.Startup;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.remote.BranchHandler;
import io.quorate.core.tx.remote.http.TxHttp;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Singleton;
import jakarta.persistence.EntityManager;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.Executors;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** A participant over HTTP. In a real system, it would be a service with its own database. */
@Startup
@Singleton
class Payments {
  private final EntityManager entities;
  private final HttpServer server;

  Payments(
      Branches branches, EntityManager entities, @ConfigProperty(name = "payments.port") int port)
      throws IOException {
    this.entities = entities;
    BranchHandler handler = (ref, body) -> branches.once(ref, () -> book(ref, body));
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.createContext("/payments", TxHttp.participant(handler));
    server.start();
  }

  private void book(BranchRef ref, byte[] body) {
    int cents = Integer.parseInt(new String(body, UTF_8));
    switch (ref.phase()) {
      case TRY -> {
        if (cents > 100_00) {
          throw new Refusal("card declined");
        }
        post(ref, cents);
      }
      case CANCEL -> post(ref, -cents);
      case CONFIRM -> {} // Only TCC confirms.
    }
  }

  private void post(BranchRef ref, int cents) {
    Account account =
        requireNonNullElseGet(entities.find(Account.class, Account.STORE), Account::new);
    account.cents += cents;
    entities.persist(account);
    entities.persist(new Charge(ref.tx().value(), cents));
  }

  @PreDestroy
  void close() {
    server.stop(0);
  }
}
