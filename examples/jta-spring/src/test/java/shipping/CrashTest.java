package shipping;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.twopc.TwoPhaseCoordinator;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;

/** Kills one of two instances with branches in doubt, and restarts the broker too. */
@Tag("long")
@Timeout(600)
class CrashTest {
  private static final Duration HANG = Duration.ofMinutes(3);

  /** The default lease and one recovery scan take up to 10 s each. */
  private static final Duration RECOVERY = Duration.ofSeconds(30);

  @Test
  void the_survivor_recovers_rows_and_messages(@TempDir Path journal) throws Exception {
    try (var servers = new Servers(journal)) {
      int port = servers.listen("survivor", 0);
      try (var shop = SpringApplication.run(ShippingApplication.class, servers.arguments(port))) {
        Checkout checkout = shop.getBean(Checkout.class);
        Load load = crash(servers, port, checkout);

        await().atMost(RECOVERY).untilAsserted(servers::assertSettled);

        await().atMost(HANG).until(load::hasStopped);
        checkout.place("afterwards");
        await().atMost(HANG).untilAsserted(servers::assertSettled);
        assertThat(servers.shipments()).containsAll(load.acknowledged).contains("afterwards");
        var operator = shop.getBean(TwoPhaseCoordinator.class).operator();
        await().atMost(HANG).untilAsserted(() -> assertThat(operator.unfinished(10)).isEmpty());
        System.out.println("every order has exactly one shipment, and nothing is prepared");
      }
    }
  }

  /** Injects both faults under load, and returns the survivor's callers, which are stopping. */
  private static Load crash(Servers servers, int port, Checkout survivor) throws Exception {
    int victimPort = servers.listen("victim", 0);
    Process victim = start(servers.arguments(victimPort));
    try {
      await().atMost(HANG).until(() -> !servers.orders().isEmpty());
      try (var load = new Load("survivor", survivor)) {
        await().atMost(HANG).until(() -> load.acknowledged.size() >= 100);
        Collection<Xid> inDoubt = stall(servers, victimPort);
        victim.destroyForcibly().waitFor();
        System.out.println("killed one of two instances under load, with branches in doubt");

        servers.broker.stop();
        servers.startBroker();
        assertThat(servers.preparedInBroker()).containsAll(inDoubt);
        servers.listen("survivor", port);
        System.out.println("restarted the broker, which still held those branches");
        return load;
      }
    } finally {
      victim.destroyForcibly().waitFor();
    }
  }

  private static Collection<Xid> stall(Servers servers, int port) {
    var stalls = new Stalls(servers.broker, port);
    servers.broker.getRemotingService().addIncomingInterceptor(stalls);
    Collection<Xid> inDoubt = stalls.branches.values();
    await()
        .atMost(HANG)
        .until(() -> inDoubt.size() == 4 && servers.preparedInBroker().containsAll(inDoubt));
    Xid undecidedSender = stalls.branches.get(new Stalls.Kind("xa-2", false));
    String tx = new String(undecidedSender.getGlobalTransactionId(), US_ASCII);
    assertThat(servers.preparedInDatabase()).contains("quorate:" + tx + ":orders");
    return inDoubt;
  }

  private static Process start(String[] arguments) throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var builder =
        new ProcessBuilder(
            java, "-Xmx512m", "-cp", System.getProperty("java.class.path"), Load.class.getName());
    builder.command().addAll(List.of(arguments));
    builder.environment().put("instance", "victim");
    return builder.redirectErrorStream(true).redirectOutput(new File("target/victim.out")).start();
  }
}
